package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.certificates.AuthorityRotationStage;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.node.rules.certificates.TlsSourceContent;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.etcd.client.GatewayAnswer;
import io.etcdaws.platform.etcd.client.GatewayRequest;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Stores the next pass of a rotation in the authority's source. Each node then applies it by itself. */
public record AuthorityRotationPass(CertificateContext context) {
    /** The pass for which all members are ready, and the authority that it replaces. */
    public record Plan(AuthorityRotationStage pass, TlsSourceContent replaced) {}

    public Plan plan() throws IOException {
        TlsSource source = TlsOptions.read(context.machine()).requireAuthority();
        InstalledPkiFiles node = context.installed();
        TlsSourceContent found = context.sources().readAuthority(source, node);
        CertificateAuthority authority = CertificateAuthority.parse(found.content());
        if (!node.separatesClients()) {
            throw node.has(PkiFile.NODE)
                    ? new ProblemIOException(ProblemText.unchanged(
                            source + " contains a single authority, which you replace by hand: see "
                                    + ManualPage.TLS.section("A single authority")))
                    : new ProblemIOException(new Problem(
                            ProblemText.unchanged("this node has no certificate yet"),
                            Fix.of("get one", EtcdAwsCommand.RENEW_CERTIFICATES)));
        }
        new AuthorityIssuer(authority, Threads.wallClock()).requireUnexpired();
        if (!context.launch("restart-etcd", "--dry-run").succeeded()) {
            throw new ProblemIOException(new Problem(
                    ProblemText.unchanged("not all members are healthy"),
                    Fix.of("find the reason", EtcdAwsCommand.RESTART_ETCD_DRY_RUN)));
        }
        Optional<Problem> objection = AuthorityRotationStage.objection(
                askMembers(node, authority), X509Codec.subjects(authority.trustedForClients()));
        if (objection.isPresent()) {
            throw new ProblemIOException(objection.get());
        }
        return new Plan(AuthorityRotationStage.nextPass(authority), found);
    }

    /** Compares them with the stored authority, because this node's files may be behind, too. */
    private List<AuthorityRotationStage.Progress> askMembers(InstalledPkiFiles node, CertificateAuthority authority)
            throws IOException {
        GatewayAnswer list = new LocalEtcdClient(node, context.etcd()).callAsRoot(GatewayRequest.LIST_MEMBERS);
        if (!list.succeeded()) {
            throw new ProblemIOException(
                    ProblemText.unchanged("cannot list the members").plus(": " + list.text()));
        }
        String tokens = new AuthorityIssuer(authority, Threads.wallClock()).tokens("root");
        return list.clientEndpoints().stream()
                .map(endpoint -> {
                    GatewayAnswer answer = TrustChangeRestarter.askTrust(node, endpoint, tokens);
                    boolean current = answer.certificate()
                            .filter(it -> X509Codec.isSigned(it, authority.members()))
                            .isPresent();
                    return new AuthorityRotationStage.Progress(endpoint, TrustChangeRestarter.trustOf(answer), current);
                })
                .toList();
    }

    public void apply(Plan plan) throws IOException {
        CertificateAuthority now = CertificateAuthority.parse(plan.replaced().content());
        String next = plan.pass()
                .applyTo(now, AuthorityIssuer.newAuthority(Threads.wallClock()))
                .content();
        if (!context.store().replace(plan.replaced(), next).content().equals(next)) {
            throw new IOException(
                    plan.replaced().source()
                            + " was not changed, because another node changed it first, or the secret was rolled back. If it was rolled back, store its value as a new version");
        }
    }
}
