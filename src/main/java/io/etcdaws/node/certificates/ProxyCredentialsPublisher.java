package io.etcdaws.node.certificates;

import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.CertificateRenewalRules;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.node.rules.certificates.TlsSourceContent;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores a client's credentials for proxies. It restricts clients first, because until then a client could make itself an administrator. */
public record ProxyCredentialsPublisher(CertificateContext context) {
    /** The credentials that will be replaced, and why. */
    public record Publication(TlsSourceContent replaced, CertificateAuthority authority, String reason) {
        @Override
        public String toString() {
            return "store a client certificate in " + replaced.source() + ": " + reason;
        }
    }

    /**
     * What an offer will do.
     *
     * @param restriction its steps. If there are any, the sources are only read afterwards, so that a fault of AWS cannot delay it
     */
    public record Plan(List<String> restriction, Optional<Publication> publication) {
        public List<String> steps() {
            return restriction.isEmpty()
                    ? publication.stream().map(Publication::toString).toList()
                    : Stream.concat(
                                    restriction.stream(),
                                    Stream.of(
                                            "store a client certificate in the source of --tls-client, unless it has a current one"))
                            .toList();
        }
    }

    /** A proxy, and a member with a single authority, have nothing to do. */
    public Plan plan() throws IOException {
        if (!context.installed().separatesClients()) {
            return new Plan(List.of(), Optional.empty());
        }
        List<String> restriction = new EtcdAuthEnabler(context).plan();
        return new Plan(restriction, restriction.isEmpty() ? planPublication() : Optional.empty());
    }

    private Optional<Publication> planPublication() throws IOException {
        TlsOptions options = TlsOptions.read(context.machine());
        if (options.client().isEmpty()) {
            return Optional.empty();
        }
        InstalledPkiFiles member = context.installed();
        TlsSourceReader sources = context.sources();
        CertificateAuthority authority = CertificateAuthority.parse(
                sources.readAuthority(options.requireAuthority(), member).content());
        TlsSourceContent found =
                sources.readClient(new TlsSource(options.client().get()));
        ClientCredentials stored = ClientCredentials.parse(found.content());
        String identity = stored.identity().text();
        return CertificateRenewalRules.ofOffer(
                        stored, X509Codec.inspect(identity, identity, authority.clients()), member, Threads.wallClock())
                .map(reason -> new Publication(found, authority, reason));
    }

    /** Returns the steps that it took. */
    public List<String> apply(Plan plan) throws IOException {
        if (plan.restriction().isEmpty()) {
            return publish(plan.publication());
        }
        List<String> restricted = new EtcdAuthEnabler(context).apply();
        List<String> published = new CompletedSteps(restricted).then(() -> publish(planPublication()));
        return Stream.concat(restricted.stream(), published.stream()).toList();
    }

    private List<String> publish(Optional<Publication> publication) throws IOException {
        if (publication.isPresent()) {
            AuthorityIssuer issuer = new AuthorityIssuer(publication.get().authority(), Threads.wallClock());
            context.store()
                    .write(
                            publication.get().replaced(),
                            issuer.credentials("client").content());
        }
        return publication.stream().map(Publication::toString).toList();
    }
}
