package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Downloader;
import io.etcdaws.node.Machine;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.node.rules.certificates.TlsSourceContent;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.os.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the sources of a node's certificates, and renews them. Each failure is an {@link IOException} with a message for people. */
public final class NodeCertificates {
    private static final Pattern SOURCE_ADDRESS = Pattern.compile(" src ([0-9a-f.:]+)");

    private final Machine machine;
    private final PkiDirectory directory;
    private final TlsSourceReader sources;

    public NodeCertificates(Machine machine, Downloader downloader) {
        this.machine = machine;
        this.directory = new PkiDirectory(machine);
        this.sources = new TlsSourceReader(new TlsSourceStore(machine, downloader));
    }

    /** Fails unless this machine can use the authority with these names, or create one there. Changes nothing. */
    public CertificateAuthority.Format checkAuthority(String source, List<String> names, Consumer<String> warnings)
            throws IOException {
        TlsSourceContent found = sources.readAuthority(new TlsSource(source), directory.read());
        if (found.isEmpty()) {
            return CertificateAuthority.Format.SECTIONS;
        }
        CertificateAuthority authority = CertificateAuthority.parse(found.content());
        // Before the package is installed, the machine may lack the program that finds its address.
        new AuthorityIssuer(authority, Threads.wallClock())
                .trial(ownAddress().orElse(CertificateSigner.LOOPBACK), names)
                .forEach(warnings);
        return authority.format();
    }

    /** Fails unless the source is empty or has a client's credentials. Changes nothing. */
    public void checkClient(String source) throws IOException {
        sources.readClient(new TlsSource(source));
    }

    /** Returns the replaced files, such as {@code /etc/etcd-aws/pki/node.pem}. The group {@code etcd} must exist. */
    public List<String> renew(TlsOptions options) throws IOException {
        return apply(plan(options));
    }

    /** Changes nothing. */
    public RenewalPlan plan(TlsOptions options) throws IOException {
        InstalledPkiFiles installed = directory.read();
        if (options.authority().isPresent()) {
            return plan(options, sources.readAuthority(options.requireAuthority(), installed), installed);
        }
        String client = options.client()
                .orElseThrow(
                        () -> new ProblemIOException(ProblemText.unchanged("this machine was set up without TLS")));
        return plan(options, sources.readClient(new TlsSource(client)), installed);
    }

    private RenewalPlan plan(TlsOptions options, TlsSourceContent found, InstalledPkiFiles installed)
            throws IOException {
        List<PkiFileReplacement> replacements;
        if (found.isEmpty()) {
            replacements = List.of();
        } else if (options.authority().isPresent()) {
            AuthorityIssuer issuer =
                    new AuthorityIssuer(CertificateAuthority.parse(found.content()), Threads.wallClock());
            String address = ownAddress()
                    .orElseThrow(() -> new IOException("cannot find the address of this machine: no route"));
            issuer.trial(address, options.names()); // Also if only the trusted signers are replaced.
            boolean oldKeyInUse = TrustChangeRestarter.runsWithEarlierSigner(
                    machine, installed, issuer.authority().members());
            replacements =
                    PkiReplacementPlanner.fromAuthority(issuer, address, options.names(), installed, oldKeyInUse);
        } else {
            replacements = PkiReplacementPlanner.fromCredentials(ClientCredentials.parse(found.content()), installed);
        }
        return new RenewalPlan(options, found, installed, replacements);
    }

    /** Returns the replaced files. If another process has written files since the plan was made, it plans again. */
    public List<String> apply(RenewalPlan planned) throws IOException {
        if (planned.steps().isEmpty()) {
            return List.of();
        }
        Closeable lock = directory.lock();
        try (lock) {
            RenewalPlan plan = directory.read().equals(planned.installed()) ? planned : plan(planned.options());
            if (!plan.found().isEmpty()) {
                return write(plan);
            }
            if (plan.options().authority().isEmpty()) {
                return write(
                        plan(plan.options(), sources.awaitClient(plan.found().source()), plan.installed()));
            }
            TlsSourceContent created = sources.createAuthority(plan.found(), plan.installed());
            return new CompletedSteps(List.of("create an authority in " + created.source()))
                    .then(() -> write(plan(plan.options(), created, plan.installed())));
        }
    }

    private List<String> write(RenewalPlan plan) throws IOException {
        directory.write(plan.replacements());
        return plan.replacements().stream().map(it -> it.file().path()).toList();
    }

    /** The source address of the default route, in the family that etcd uses. The destinations are reserved for documentation, and nothing is sent to them. */
    private Optional<String> ownAddress() throws IOException {
        boolean onlyIpv6 = StoredSetupOptions.setting(machine, "ETCD_AWS_GROUP_IP_FAMILY")
                .filter("ipv6"::equalsIgnoreCase)
                .isPresent();
        for (String destination : onlyIpv6 ? List.of("2001:db8::1") : List.of("192.0.2.1", "2001:db8::1")) {
            Matcher address = SOURCE_ADDRESS.matcher(machine.programs()
                    .run("ip", "-o", "route", "get", destination)
                    .output());
            if (address.find()) {
                return Optional.of(address.group(1));
            }
        }
        return Optional.empty();
    }
}
