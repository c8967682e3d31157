package io.etcdaws.node.certificates;

import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.node.rules.certificates.TlsSourceContent;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Issues credentials for a user of etcd. */
public record ClientCredentialsIssuer(CertificateContext context) {
    /**
     * If the authority is empty, it is created first.
     *
     * @param user empty for a client of the JSON API, whose certificate must name no user
     */
    public record Plan(Optional<String> user, TlsSourceContent authority) {
        public List<String> steps() {
            String issue = "print a certificate for "
                    + user.map(it -> "the user " + it).orElse("the JSON API") + ", signed by the authority in "
                    + authority.source();
            return authority.isEmpty()
                    ? List.of("create an authority in " + authority.source() + ", which is empty", issue)
                    : List.of(issue);
        }
    }

    /** Without a source, it uses this member's authority. */
    public Plan plan(Optional<String> user, Optional<String> source) throws IOException {
        TlsSource authority = source.isPresent()
                ? new TlsSource(source.get())
                : TlsOptions.read(context.machine()).requireAuthority();
        return new Plan(user, context.sources().readAuthority(authority, context.installed()));
    }

    /** Returns the text of the file for the client. */
    public String apply(Plan plan, Optional<Duration> lifetime) throws IOException {
        TlsSourceContent found = plan.authority().isEmpty()
                ? context.sources().createAuthority(plan.authority(), context.installed())
                : plan.authority();
        AuthorityIssuer issuer = new AuthorityIssuer(CertificateAuthority.parse(found.content()), Threads.wallClock());
        return plan.user().isPresent()
                ? issuer.credentials(plan.user().get(), lifetime).content()
                : issuer.namelessCertificate(lifetime);
    }
}
