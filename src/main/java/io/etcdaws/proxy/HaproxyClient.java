package io.etcdaws.proxy;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.proxy.rules.HaproxyConfig;
import io.etcdaws.proxy.rules.HaproxyServerSlot;
import io.etcdaws.proxy.rules.HaproxySlotChange;
import io.etcdaws.proxy.rules.ProxyDestination;
import io.etcdaws.proxy.rules.ProxyOutage;
import io.etcdaws.proxy.rules.ProxyRouting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The HAProxy that runs in a directory, through its socket. All methods block. */
public record HaproxyClient(Path directory) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Never fails. The members are empty if they are unknown. */
    public ProxyRouting routing(List<ProxyDestination> members) {
        try {
            return ProxyRouting.of(slots(), members);
        } catch (IOException e) {
            return ProxyRouting.unknown(String.valueOf(e.getMessage()));
        }
    }

    List<HaproxyServerSlot> slots() throws IOException {
        try {
            return HaproxyServerSlot.parse(ask("show stat -1 4 -1")); // The 4 selects servers.
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot read the state of HAProxy: " + e.getMessage(), e);
        }
    }

    /** False if it does not answer. Much cheaper than {@link #slots}. */
    boolean findsNoMemberAlive() {
        try {
            return ProxyOutage.isShownBy(ask(ProxyOutage.QUESTION));
        } catch (IOException _) {
            return false;
        }
    }

    /** HAProxy's answers have no status, so this reads the result back. */
    void apply(HaproxySlotChange change, List<ProxyDestination> wanted) throws IOException {
        String answer = ask(change.commands());
        if (HaproxySlotChange.toReach(wanted, slots()).contains(change)) {
            throw new IOException("HAProxy has refused '" + change.commands() + "': " + answer.strip());
        }
    }

    boolean uses(HaproxyConfig config) throws IOException {
        return field("show info", "description").equals(config.description());
    }

    /** False if it does not answer, or has no certificate. */
    boolean usesOtherThan(HealthCheckCertificate certificate) {
        try {
            return !uses(certificate);
        } catch (IOException _) {
            return false;
        }
    }

    private boolean uses(HealthCheckCertificate certificate) throws IOException {
        return field("show ssl cert " + HaproxyConfig.CERTIFICATE, "SHA1 FingerPrint")
                .equalsIgnoreCase(certificate.fingerprint());
    }

    void use(HealthCheckCertificate certificate) throws IOException {
        ask("set ssl cert " + HaproxyConfig.CERTIFICATE + " <<\n" + certificate.pem()); // An error may quote the key.
        String answer = ask("commit ssl cert " + HaproxyConfig.CERTIFICATE);
        if (!uses(certificate)) {
            throw new IOException("HAProxy has refused the new certificate: " + answer.strip());
        }
    }

    /** Its service manager starts it again. */
    void end() throws IOException {
        if (!ProcessHandle.of(Long.parseLong(field("show info", "Pid")))
                .map(ProcessHandle::destroy)
                .orElse(false)) {
            throw new ProblemIOException(
                    "cannot restart HAProxy", Fix.of("restart it yourself", ExternalCommand.RESTART_PROXY));
        }
    }

    private String field(String command, String name) throws IOException {
        String start = name + ": ";
        return ask(command)
                .lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .findFirst()
                .orElseThrow(() -> new IOException("HAProxy's answer to '" + command + "' lacks " + name));
    }

    private String ask(String command) throws IOException {
        Path socket = directory.resolve(HaproxyConfig.SOCKET);
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                Selector selector = Selector.open()) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            ByteBuffer request = StandardCharsets.UTF_8.encode(command + "\n");
            if (!channel.connect(UnixDomainSocketAddress.of(socket)) || channel.write(request) < request.limit()) {
                throw new IOException("it accepts no request");
            }
            ByteArrayOutputStream answer = new ByteArrayOutputStream();
            for (ByteBuffer part = ByteBuffer.allocate(8192); channel.read(part) >= 0; part.clear()) {
                answer.write(part.array(), 0, part.position());
                if (selector.select(_ -> {}, TIMEOUT.toMillis()) == 0) {
                    throw new IOException("timed out");
                }
            }
            return answer.toString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IOException("HAProxy does not answer at " + socket + ": " + e.getMessage(), e);
        }
    }
}
