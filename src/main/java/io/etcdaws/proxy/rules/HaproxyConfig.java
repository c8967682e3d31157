package io.etcdaws.proxy.rules;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The configuration with which HAProxy starts.
 *
 * <p>It has a fixed number of {@link Slot}s, which change while HAProxy runs. A reload would leave the open connections with an old
 * process, which no longer checks their members.
 *
 * @param httpPort where members answer the check
 */
public record HaproxyConfig(int clientPort, int httpPort, boolean tls, boolean hasCertificate) {

    /** These files are in HAProxy's working directory. */
    public static final String FILE = "haproxy.cfg";

    public static final String CERTIFICATE = "check.pem";
    public static final String SOCKET = "admin.sock";

    static final String ADDRESS = "127.0.0.1:2379";
    private static final int SLOTS = 16;

    /** All that cannot change while HAProxy runs. HAProxy restarts if this text changes, which closes all connections. It has no comma, for which HAProxy would quote it. */
    public String description() {
        return "ports " + clientPort + " and " + httpPort + (tls ? " with TLS" : "")
                + (hasCertificate ? " and a certificate" : "");
    }

    public String text(List<Destination> destinations) {
        return String.join("\n", general(), checks(destinations), verdicts(), clients(destinations));
    }

    private String general() {
        return """
                # Written by etcd-aws, which replaces it.
                global
                  description DESCRIPTION
                  stats socket unix@SOCKET mode 600 level admin
                  nbthread 1
                  # This is above the limit for clients, so that they cannot crowd out the verdicts.
                  maxconn 8100
                  # If another program has the port, HAProxy must fail instead of sharing it.
                  noreuseport

                defaults
                  mode tcp
                  timeout connect 1s
                  # A watch may be idle for any time. This is the longest that HAProxy accepts.
                  timeout client 24d
                  timeout server 24d
                  timeout client-fin 30s
                  timeout server-fin 30s
                """.replace("DESCRIPTION", description()).replace("SOCKET", SOCKET);
    }

    /** The check sends nothing secret, and clients verify the members themselves. etcd 3.4 has no /readyz, and that of 3.5 accepts a learner. */
    private String checks(List<Destination> destinations) {
        String security = (tls ? " ssl verify none" : "") + (hasCertificate ? " crt " + CERTIFICATE : "");
        return """
                # A member passes if it can read with quorum, and is no learner. No client comes here.
                backend checks
                  option tcp-check
                  timeout check 1s
                  tcp-check connect default linger
                  tcp-check send "GET /health?exclude=NOSPACE HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n"
                  tcp-check expect min-recv 12 on-error "it has no quorum or has an alarm" rstring "^HTTP/1.. 200"
                  tcp-check send "POST /v3/cluster/member/list HTTP/1.1\\r\\nHost: localhost\\r\\nContent-Length: 2\\r\\n\\r\\n{}"
                  tcp-check expect min-recv 12 on-error "it is a learner" ! string "not supported for learner"
                  default-server check inter 500ms fall 1 rise 1 SECURITY
                """.replace(" SECURITY", security) + servers(destinations, httpPort, any -> 1);
    }

    private static String verdicts() {
        return """
                # A failed check counts only while another member passes.
                frontend verdicts
                  mode http
                  # An abstract socket has no file that somebody could delete, or that a second HAProxy could replace.
                  bind abns@etcd-aws-verdicts
                  http-request return status 200 if { nbsrv(checks) eq 0 }
                """ + forEachSlot("http-request return status 200 if { path /SLOT } { srv_is_up(checks/SLOT) }");
    }

    private String clients(List<Destination> destinations) {
        return """
                listen clients
                  bind ADDRESS
                  maxconn 8000
                  balance leastconn
                  option srvtcpka
                  retries 3
                  option redispatch 1
                  option httpchk
                  timeout check 1m
                  # HAProxy requires a port, even for a local socket.
                  http-check connect addr abns@etcd-aws-verdicts port 1
                  http-check send meth GET uri-lf /%[srv_name]
                  # A verdict must hold for 2 s, because checks can be 1.5 s apart when all members fail or recover together.
                  default-server check inter 250ms fall 8 rise 1 on-marked-down shutdown-sessions
                  # A member with weight 0 gets new clients only if no other can take them.
                """.replace("ADDRESS", ADDRESS)
                + forEachSlot("use-server SLOT if { nbsrv(clients) eq 0 } { srv_is_up(checks/SLOT) }")
                + servers(destinations, clientPort, Destination::weight);
    }

    private static String servers(List<Destination> destinations, int port, ToIntFunction<Destination> weight) {
        return lines(i -> "server " + slot(i) + " "
                + (i < destinations.size()
                        ? destinations.get(i).address().inUrl() + ":" + port + " weight "
                                + weight.applyAsInt(destinations.get(i))
                        : "0.0.0.0:" + port + " disabled"));
    }

    private static String forEachSlot(String line) {
        return lines(i -> line.replace("SLOT", slot(i)));
    }

    private static String slot(int index) {
        return "slot" + (index + 1);
    }

    private static String lines(IntFunction<String> ofSlot) {
        return IntStream.range(0, SLOTS)
                .mapToObj(i -> "  " + ofSlot.apply(i) + "\n")
                .collect(Collectors.joining());
    }
}
