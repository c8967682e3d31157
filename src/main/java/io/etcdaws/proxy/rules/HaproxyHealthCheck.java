package io.etcdaws.proxy.rules;

import java.util.List;

/**
 * The checks that HAProxy makes of each member. Each is a backend without clients.
 *
 * <p>One check cannot tell a slow member from a dead one: if a flush takes 0.5 s, a read with quorum can take longer than clients may stay
 * with a member that hangs.
 */
enum HaproxyHealthCheck {
    /** Chooses the members for new clients, so it makes a new connection. etcd 3.4 has no /readyz, and that of 3.5 accepts a learner. */
    PROMPT("checks", """
            # The member connects and reads with quorum within 1 s each, and is no learner. After a failure, it must pass three times.
            option tcp-check
            timeout check 1s
            tcp-check connect default linger
            # With TLS 1.3, only an answer proves that the member accepts the certificate. This one needs neither disk nor quorum.
            tcp-check send "GET / HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n"
            tcp-check expect min-recv 12 on-error "it closes new connections" rstring "^HTTP/1"
            tcp-check set-var(proc.connects) var(proc.connects),add(1)
            tcp-check send "GET /health?exclude=NOSPACE HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n"
            tcp-check expect min-recv 12 on-error "it has no quorum or has an alarm" rstring "^HTTP/1.. 200"
            tcp-check send "POST /v3/cluster/member/list HTTP/1.1\\r\\nHost: localhost\\r\\nContent-Length: 2\\r\\n\\r\\n{}"
            tcp-check expect min-recv 12 on-error "it is a learner" ! string "not supported for learner"
            default-server check inter 1s fall 1 rise 3 SECURITY
            """),

    /** Finds a member that hangs or is isolated. etcd answers from memory, and gives both refusals before it asks for a log-in. */
    ALIVE("alive", """
            # The member answers, has a leader, and is no learner.
            option httpchk
            timeout check 2s
            ASK meth POST uri /v3/cluster/member/list hdr Grpc-Metadata-Hasleader true body {}
            http-check expect on-error "it is a learner" ! string "not supported for learner"
            http-check expect on-error "it has no quorum" ! string "etcdserver: no leader"
            http-check expect on-error "NO_ANSWER" ! status 502-504
            http-check set-var(proc.seen_alive) srv_id,or(proc.seen_alive)
            default-server check inter 250ms fall 1 rise 1
            """),

    /** Finds a member that is being defragmented. A slow disk delays this check by only two or three flushes. */
    UNBLOCKED("unblocked", """
            # The member reads its own data.
            option httpchk
            timeout check 2500ms
            ASK meth GET uri /health?exclude=NOSPACE&serializable=true
            http-check expect on-error "NO_ANSWER" string health
            default-server check inter 250ms fall 1 rise 1
            """),

    /** Finds a member whose reads fail although it is alive, as when its disk has stopped. */
    READS("reads", """
            # The member reads with quorum before etcd's own timeout.
            option httpchk
            timeout check 7s
            ASK meth GET uri /health?exclude=NOSPACE
            http-check expect on-error "it has no quorum or has an alarm" status 200
            default-server check inter 500ms fall 1 rise 1
            """);

    /** A member that fails one of these can lose its connections. */
    static final List<HaproxyHealthCheck> VITAL = List.of(ALIVE, UNBLOCKED, READS);

    /** HAProxy reports only this text of a failed rule, also with the configuration of an earlier release. So it must not change. */
    static final String NO_ANSWER = "it does not answer";

    private static final String ASK = """
            http-check connect addr abns@etcd-aws-relay port 1
            http-check send ver HTTP/1.1 hdr Host localhost hdr Slot %[srv_name] hdr Secret %[var(proc.secret)]""";

    private final String backend;
    private final String rules;

    HaproxyHealthCheck(String backend, String rules) {
        this.backend = backend;
        this.rules = rules;
    }

    String backend() {
        return backend;
    }

    /** The section of the configuration, without its servers. */
    String section(String security) {
        return "backend " + backend + "\n"
                + rules.replace("ASK", ASK)
                        .replace("NO_ANSWER", NO_ANSWER)
                        .replace(" SECURITY", security)
                        .indent(2);
    }
}
