package io.etcdaws.model.etcd;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What this machine knows about its etcd while that is not healthy. Only {@code status}, {@code doctor} and the page collect it, and no
 * decision uses it. Each part is empty if it cannot be read.
 *
 * @param lastEnd how etcd's process last ended, as systemd reports it
 * @param exitError the error with which etcd has just exited
 * @param repeatedError the error that etcd's log repeats
 * @param listeners of the etcd that runs with this node's data
 */
public record LocalEtcdEvidence(
        Optional<Unit> unit,
        Optional<End> lastEnd,
        Optional<String> exitError,
        Optional<String> repeatedError,
        Optional<Listeners> listeners,
        OptionalLong databaseBytes,
        OptionalLong memoryBytes) {
    public static final LocalEtcdEvidence NONE = new LocalEtcdEvidence(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            OptionalLong.empty());

    /** The state of etcd's unit in systemd's words, such as {@code activating} and {@code auto-restart}. */
    public record Unit(String state, String subState, OptionalLong memoryLimitBytes) {
        /** Whether systemd will not start etcd by itself. */
        public boolean isStopped() {
            return state.equals("inactive") || state.equals("failed");
        }
    }

    /**
     * An end of etcd's process.
     *
     * @param status the exit code or the signal, such as {@code 203/EXEC} or {@code 9/KILL}
     * @param times how often in a row etcd has recently ended like this
     */
    public record End(Kind kind, String status, int times) {
        /** Whether etcd has ended by itself. With the exit codes from 200 on, systemd says that it could not run etcd. */
        public boolean isOwnExit() {
            return kind == Kind.EXIT_CODE && !status.matches("2\\d\\d(/.*)?");
        }

        public enum Kind {
            /** It was asked to stop, or has exited without a failure. */
            CLEAN,
            EXIT_CODE,
            SIGNAL,
            /** The kernel has killed it for lack of memory, and systemd has noticed that. With cgroup v1, systemd only sees {@link #KILLED}. */
            OUT_OF_MEMORY,
            /** It got the signal KILL. */
            KILLED
        }
    }

    /**
     * The TCP sockets on which etcd listens.
     *
     * @param required where this node's probes look for etcd
     */
    public record Listeners(List<Socket> open, EtcdEndpoint required) {
        public record Socket(HostAddress address, int port) {
            private static final List<HostAddress> ANY = List.of(HostAddress.parse("0.0.0.0"), HostAddress.parse("::"));

            @Override
            public String toString() {
                return address.inUrl() + ":" + port;
            }
        }

        public Listeners {
            open = List.copyOf(open);
        }

        public boolean serve(String url) {
            PeerUrl wanted = PeerUrl.parse(url);
            return open.stream()
                    .anyMatch(it -> it.port == wanted.port()
                            && (it.address.equals(wanted.host()) || Socket.ANY.contains(it.address)));
        }
    }
}
