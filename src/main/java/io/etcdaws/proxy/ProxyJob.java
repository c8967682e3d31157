package io.etcdaws.proxy;

import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.AtomicFile;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import io.etcdaws.proxy.rules.HaproxyConfig;
import io.etcdaws.proxy.rules.HaproxySlotChange;
import io.etcdaws.proxy.rules.ProxyDestination;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives HAProxy the members and the certificate after each round: in files for its next start, and through its socket for now. */
public record ProxyJob(JobDependencies dependencies) implements Job<ProxyJob.State, JobContext> {

    private static final Logger log = LoggerFactory.getLogger(ProxyJob.class);
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    /** The job remembers nothing, because HAProxy may restart at any time. */
    public record State() {}

    @Override
    public State initial() {
        return new State();
    }

    @Override
    public Duration retryAfter() {
        return Duration.ofSeconds(1);
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        List<ProxyDestination> members = ProxyDestination.in(context.seen());
        return dependencies
                .settings()
                .local()
                .haproxyDirectory()
                .flatMap(directory -> Work.when(context.fresh() && !members.isEmpty(), DEADLINE, () -> {
                    update(directory, members);
                    return UnaryOperator.identity();
                }));
    }

    private void update(Path directory, List<ProxyDestination> members)
            throws IOException, CredentialsException, GeneralSecurityException {
        HaproxyClient haproxy = new HaproxyClient(directory);
        boolean hasRun = Files.exists(directory.resolve(HaproxyConfig.SOCKET));
        HaproxyConfig config;
        try {
            config = storeFiles(haproxy, members);
        } catch (IOException | CredentialsException | GeneralSecurityException e) {
            if (hasRun) {
                // A full disk or a bad certificate must not leave the clients with old members.
                follow(haproxy, members);
            }
            throw e;
        }
        if (!hasRun) {
            return;
        }
        if (haproxy.uses(config)) {
            follow(haproxy, members);
        } else {
            log.warn(
                    "restarting HAProxy, because its configuration has changed to {}. Clients must reconnect",
                    config.description());
            haproxy.end();
        }
    }

    private HaproxyConfig storeFiles(HaproxyClient haproxy, List<ProxyDestination> members)
            throws IOException, CredentialsException, GeneralSecurityException {
        EtcdSettings etcd = dependencies.settings().etcd();
        Optional<HealthCheckCertificate> certificate = HealthCheckCertificate.read(etcd);
        HaproxyConfig config = new HaproxyConfig(
                etcd.clientPort(),
                etcd.clientHttpPort().orElse(etcd.clientPort()),
                etcd.clientScheme().equals("https"),
                certificate.isPresent());
        DurableFiles.createDirectories(haproxy.directory());
        try {
            if (certificate.isPresent()) {
                renew(haproxy, certificate.get());
            }
        } finally {
            store(haproxy.directory().resolve(HaproxyConfig.FILE), config.text(members));
        }
        return config;
    }

    /** A running HAProxy must accept the certificate first. It would not start again with one that it refuses. */
    private static void renew(HaproxyClient haproxy, HealthCheckCertificate certificate) throws IOException {
        if (haproxy.usesOtherThan(certificate)) {
            haproxy.use(certificate);
            log.info("HAProxy checks the members with the new certificate");
        }
        store(haproxy.directory().resolve(HaproxyConfig.CERTIFICATE), certificate.pem());
    }

    private static void follow(HaproxyClient haproxy, List<ProxyDestination> members) throws IOException {
        for (HaproxySlotChange change : HaproxySlotChange.toReach(members, haproxy.slots())) {
            haproxy.apply(change, members);
            log.info("{}", change.text());
        }
    }

    /** Only this user can read the file. */
    private static void store(Path file, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
            AtomicFile.replace(file, (out, _) -> out.write(content));
            log.info("wrote {}", file);
        }
    }
}
