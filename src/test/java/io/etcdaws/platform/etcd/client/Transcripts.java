package io.etcdaws.platform.etcd.client;

import static io.etcdaws.ScriptedServer.http;
import static io.etcdaws.ScriptedServer.json;
import static io.etcdaws.ScriptedServer.text;

import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Answer;

/** Responses recorded from real etcd servers, with their original addresses and ids. */
public final class Transcripts {
    public static final String HEADER =
            "\"header\":{\"cluster_id\":\"17478742799590499586\",\"member_id\":\"7566053002334159444\",\"raft_term\":\"2\"}";
    static final String HEX_CLUSTER = "f290f7f84a022502";
    static final String SELF_HEX = "6900051e73e7c254";

    /** n2 has an id below 2^63, n3 one above. */
    public static final Answer MEMBERS = json(200, """
            {%s,"members":[{"ID":"3398796125834015410","name":"n2","peerURLs":["http://127.0.0.3:2380"],
            "clientURLs":["http://127.0.0.3:2379"]},{"ID":"7566053002334159444","name":"n1",
            "peerURLs":["http://127.0.0.2:2380"],"clientURLs":["http://127.0.0.2:2379"]},{"ID":"17076653386407511093",
            "peerURLs":["http://127.0.0.5:2380"],"isLearner":true}]}""".formatted(HEADER));

    static final Answer STATUS_34 = json(200, """
            {%s,"version":"3.4.23","dbSize":"20480","leader":"7566053002334159444","raftIndex":"12",
            "raftTerm":"2","raftAppliedIndex":"11","dbSizeInUse":"16384"}""".formatted(HEADER));
    static final Answer STATUS_NO_LEADER = json(200, """
            {%s, "version":"3.5.16", "raftIndex":"12", "raftTerm":"3", "raftAppliedIndex":"12",
            "errors":["etcdserver: no leader"]}""".formatted(HEADER));
    static final Answer STATUS_LEARNER = json(200, """
            {%s, "version":"3.5.16", "leader":"3398796125834015410", "raftTerm":"3", "raftAppliedIndex":"12",
            "isLearner":true}""".formatted(HEADER));
    static final Answer STATUS_CORRUPT = json(200, """
            {%s, "version":"3.5.16", "leader":"3398796125834015410", "raftTerm":"3", "raftAppliedIndex":"12",
            "errors":["memberID:7566053002334159444 alarm:CORRUPT "]}""".formatted(HEADER));
    public static final Answer LOCK_TAKEN = json(200, "{\"succeeded\":true,\"responses\":[{\"response_put\":{}}]}");
    public static final Answer LOCK_HELD_BY_I_2 = json(200, """
            {"responses":[{"response_range":{"kvs":[{"key":"eA==","value":"aS0y"}],"count":"1"}}]}""");
    public static final String RELEASE_REQUEST = "POST /v3/kv/lease/revoke {\"ID\":\"4779623244927302916\"}";
    static final Answer HEALTH_34 = text(200, "{\"health\":\"true\"}");
    static final Answer HEALTH_35 = text(200, "{\"health\":\"true\",\"reason\":\"\"}");
    static final Answer NO_LEADER_35 = text(503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
    static final Answer REQUEST_TIMED_OUT = json(503, "{\"code\":14,  \"message\":\"etcdserver: request timed out\"}");

    private Transcripts() {}

    static Answer version(String server, String cluster) {
        return json(200, "{\"etcdserver\":\"" + server + "\",\"etcdcluster\":\"" + cluster + "\"}");
    }

    /** An error in the format of 3.4 and upstream's 3.5. */
    static Answer error34(int status, int code, String message) {
        return json(status, "{\"error\":\"" + message + "\",\"message\":\"" + message + "\",\"code\":" + code + "}");
    }

    /** An error in the format of Debian's 3.5 and 3.6. */
    public static Answer error35(int status, int code, String message) {
        return json(status, "{\"code\":" + code + ", \"message\":\"" + message + "\", \"details\":[]}");
    }

    /** A healthy leader with a started follower and an unstarted learner. */
    static ScriptedServer serving(ScriptedServer server, String version) {
        return server.on("GET /version", version(version, version.substring(0, 3) + ".0"))
                .on("POST /v3/maintenance/status", STATUS_34)
                .on("POST /v3/cluster/member/list", MEMBERS)
                .on("GET /health", version.startsWith("3.4") ? HEALTH_34 : HEALTH_35);
    }

    /** A healthy leader that grants the lock. */
    public static ScriptedServer locking(ScriptedServer server, String version) {
        return serving(server, version)
                .on("POST /v3/lease/grant", json(200, "{\"ID\":\"4779623244927302916\",\"TTL\":\"15\"}"))
                .on("POST /v3/kv/txn", LOCK_TAKEN)
                .on("POST /v3/kv/lease/revoke", json(200, "{}"));
    }

    /** An etcd with the v2 API only. */
    static ScriptedServer servingV2(ScriptedServer server, String version) {
        String self = """
                {"id":"6900051e73e7c254","name":"n1","peerURLs":["http://127.0.0.2:2380"],
                "clientURLs":["http://127.0.0.2:2379"]}""";
        String members = """
                {"members":[{"id":"2f2af311a04f72b2","name":"n2","peerURLs":["http://127.0.0.3:2380"],
                "clientURLs":["http://127.0.0.3:2379"]},%s,
                {"id":"91476ec99f5c242","name":"","peerURLs":["http://127.0.0.5:2380"],"clientURLs":[]}]}""";
        String statistics = "{\"name\":\"n1\",\"id\":\"" + SELF_HEX + "\",\"state\":\"StateLeader\"}";
        return server.on("GET /version", version(version, version.substring(0, 3) + ".0"))
                .on("GET /health", HEALTH_34)
                .on("GET /v2/members", withClusterId(members.formatted(self)))
                .on("GET /v2/stats/self", json(200, statistics))
                .on("GET /v2/members/leader", withClusterId(self));
    }

    /** The peer port of an etcd whose cluster has, or has not, decided its version. */
    static ScriptedServer peerPort(ScriptedServer server, String clusterVersion) {
        return server.on("GET /version", version("3.5.30", clusterVersion)).on("GET /members", withClusterId("""
                [{"id":3398796125834015410,"peerURLs":["http://127.0.0.3:2380"],"name":"n2"},
                {"id":17076653386407511093,"peerURLs":["http://127.0.0.2:2380"],"name":"n1"}]"""));
    }

    private static Answer withClusterId(String body) {
        return http(200, "application/json", body, "X-Etcd-Cluster-Id: " + HEX_CLUSTER);
    }
}
