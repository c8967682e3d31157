package io.etcdaws.membership.report;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.Json;
import java.util.List;

/** Members as JSON, with ids as in etcd's logs. */
public final class MembersJson {
    private MembersJson() {}

    public static JsonArray of(List<Member> members) {
        JsonArray array = new JsonArray();
        for (Member member : members) {
            JsonObject json = new JsonObject();
            json.addProperty("id", member.id().toString());
            json.addProperty("name", member.name());
            json.add("peerUrls", Json.tree(member.peerUrlTexts()));
            json.add("clientUrls", Json.tree(member.clientUrls()));
            json.addProperty("learner", member.learner());
            array.add(json);
        }
        return array;
    }
}
