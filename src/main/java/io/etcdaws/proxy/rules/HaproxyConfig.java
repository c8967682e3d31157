package io.etcdaws.proxy.rules;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The configuration with which HAProxy starts.
 *
 * <p>It has a fixed number of {@link HaproxyServerSlot}s, which change while HAProxy runs. A reload would leave the open connections with an old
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

    /** Raise this number if proxies that already run must get a change of the configuration. */
    private static final int LAYOUT = 4;

    /** Each user of the machine can connect to an abstract socket, but only HAProxy's checks know its secret. */
    private static final String ONLY_CHECKS =
            "http-request deny unless { req.hdr(secret),secure_memcmp(proc.secret) -m bool }";

    /** All that cannot change while HAProxy runs. HAProxy restarts if this text changes, which closes all connections. It has no comma, for which HAProxy would quote it. */
    public String description() {
        return "ports " + clientPort + " and " + httpPort + (tls ? " with TLS" : "")
                + (hasCertificate ? " and a certificate" : "") + " in layout " + LAYOUT;
    }

    public String text(List<ProxyDestination> destinations) {
        return String.join(
                "\n", general(), checks(destinations), relay(destinations), verdicts(), start(), clients(destinations));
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
                  # The first clients wait for the first checks.
                  max-spread-checks 10ms
                  # Has a bit for each slot that has passed the check "alive" since the start. That bit is the id of the slot's servers.
                  set-var proc.seen_alive int(0)
                  # Counts the new connections on which a member has answered a check.
                  set-var proc.connects int(0)
                  # Proves that a request is from a check. It never leaves this process.
                  set-var proc.secret uuid()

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

    /** The checks send nothing secret, and clients verify the members themselves. */
    private String security() {
        return (tls ? " ssl verify none" : "") + (hasCertificate ? " crt " + CERTIFICATE : "");
    }

    private String checks(List<ProxyDestination> destinations) {
        return Stream.of(HaproxyHealthCheck.values())
                .map(check -> check.section(security()) + servers(destinations, httpPort, _ -> 1))
                .collect(Collectors.joining("\n"));
    }

    private String relay(List<ProxyDestination> destinations) {
        return """
                # Keeps connections to the members for the checks. A check that connects by itself must finish its TLS handshake within
                # its interval, and so fails on a machine that is only busy.
                listen relay
                  mode http
                  bind abns@etcd-aws-relay
                  ONLY_CHECKS
                  http-request del-header secret
                  http-reuse always
                  option abortonclose
                  retries 0
                  timeout connect 10s
                  timeout server 10s
                  use-server %[req.hdr(slot)] if TRUE
                  default-server SECURITY
                """.replace("ONLY_CHECKS", ONLY_CHECKS).replace(" SECURITY", security())
                + servers(destinations, httpPort, _ -> 0);
    }

    private static String verdicts() {
        return """
                # A failed check counts only while another member is better. The status 503 closes a member's connections, and 404 only stops new ones.
                frontend verdicts
                  mode http
                  # An abstract socket has no file that somebody could delete, or that a second HAProxy could replace.
                  bind abns@etcd-aws-verdicts
                  ONLY_CHECKS
                  acl one_is_prompt nbsrv(checks) gt 0
                  acl one_serves var(txn.one_serves) -m found
                  acl one_was_alive var(proc.seen_alive) -m int gt 0
                  acl failed var(txn.failed) -m found
                  acl gets_new_clients req.hdr(x-haproxy-server-state) -m beg UP
                """.replace("ONLY_CHECKS", ONLY_CHECKS)
                + forEachSlot(
                        "http-request set-var(txn.one_serves) bool(1) if { srv_is_up(alive/SLOT) } { srv_is_up(reads/SLOT) }")
                + connectsSinceFailure()
                + aboutSlot("set-var(txn.failed) bool(1)", "!{ srv_is_up(alive/SLOT) } one_serves proxy_connects")
                + aboutSlot("set-var(txn.failed) bool(1)", "!{ srv_is_up(unblocked/SLOT) } one_is_prompt")
                + aboutSlot("set-var(txn.failed) bool(1)", "!{ srv_is_up(reads/SLOT) } one_is_prompt")
                + "  http-request return status 404 if failed gets_new_clients\n"
                + "  http-request return status 503 if failed\n"
                + aboutSlot("return status 404", "!{ srv_is_up(checks/SLOT) } one_is_prompt")
                + aboutSlot("return status 404", "{ var(proc.seen_alive),and(BIT) -m int eq 0 } one_was_alive")
                + "  http-request return status 200\n";
    }

    /**
     * If the proxy cannot connect, as with an expired certificate, the relay loses its kept connections one by one. A member that still has
     * one is not better than the others.
     */
    private static String connectsSinceFailure() {
        return """
                  # The fault may be the proxy's own, unless a member is prompt, or has accepted a connection since this one failed.
                  acl proxy_connects nbsrv(checks) gt 0
                  acl proxy_connects var(proc.connects),sub(txn.connects_before) -m int gt 0
                """
                + aboutSlot("unset-var(proc.connects_before_SLOT)", "{ srv_is_up(alive/SLOT) }")
                + aboutSlot(
                        "set-var(proc.connects_before_SLOT,ifnotset) var(proc.connects)", "!{ srv_is_up(alive/SLOT) }")
                + aboutSlot(
                        "set-var(txn.connects_before) var(proc.connects_before_SLOT)", "!{ srv_is_up(alive/SLOT) }");
    }

    private static String aboutSlot(String action, String condition) {
        return forEachSlot("http-request " + action + " if { path /SLOT } " + condition);
    }

    /** Before version 3.1, HAProxy cannot be told that a server is down until its first check. */
    private static String start() {
        return """
                # The timer is up until the first checks have their verdicts. Its own check waits for an answer that never comes.
                backend start
                  option tcp-check
                  timeout check 1500ms
                  tcp-check connect addr abns@etcd-aws-verdicts port 1
                  tcp-check expect string never
                  server timer 0.0.0.0:1 check inter 1500ms downinter 24d
                  # Without this server, HAProxy would log an alert.
                  server spare 0.0.0.0:1
                """;
    }

    private String clients(List<ProxyDestination> destinations) {
        return """
                listen clients
                  bind ADDRESS
                  maxconn 8000
                  # All members count as healthy when HAProxy starts, so the first clients wait.
                  tcp-request inspect-delay 1500ms
                  tcp-request content accept if !{ srv_is_up(start/timer) } || WAIT_END
                  balance leastconn
                  option srvtcpka
                  retries 3
                  option redispatch 1
                  option httpchk
                  timeout check 1m
                  http-check disable-on-404
                  http-check send-state
                  # HAProxy requires a port, even for a local socket.
                  http-check connect addr abns@etcd-aws-verdicts port 1
                  http-check send meth GET uri-lf /%[srv_name] hdr Secret %[var(proc.secret)]
                  # A verdict must hold for 2 s, because checks can be 1.5 s apart when all members fail or recover together.
                  default-server check inter 250ms fall 7 rise 1 on-marked-down shutdown-sessions
                  # A member with weight 0 gets new clients only if no other can take them.
                """.replace("ADDRESS", ADDRESS)
                + forEachSlot("use-server SLOT if { nbsrv(clients) eq 0 } { srv_is_up(alive/SLOT) }")
                + servers(destinations, clientPort, ProxyDestination::weight);
    }

    private static String servers(
            List<ProxyDestination> destinations, int port, ToIntFunction<ProxyDestination> weight) {
        return lines(i -> "server " + slot(i) + " "
                + (i < destinations.size()
                        ? destinations.get(i).address().inUrl() + ":" + port + " weight "
                                + weight.applyAsInt(destinations.get(i))
                        : "0.0.0.0:" + port + " disabled")
                + " id " + bit(i));
    }

    private static String forEachSlot(String line) {
        return lines(i -> line.replace("SLOT", slot(i)).replace("BIT", bit(i)));
    }

    private static String bit(int index) {
        return String.valueOf(1 << index);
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
