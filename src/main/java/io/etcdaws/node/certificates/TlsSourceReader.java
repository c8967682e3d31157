package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.certificates.AuthorityAcceptanceRules;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.node.rules.certificates.TlsSourceContent;
import io.etcdaws.node.rules.certificates.TlsSourceWriteRules;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Reads authorities and clients' credentials, and refuses those that this node must not use. */
final class TlsSourceReader {
    private static final Duration TIME_FOR_MEMBERS = Duration.ofMinutes(10);
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final TlsSourceStore store;

    TlsSourceReader(TlsSourceStore store) {
        this.store = store;
    }

    /** It is only empty if this node may fill it. */
    TlsSourceContent readAuthority(TlsSource source, InstalledPkiFiles installed) throws IOException {
        TlsSourceContent found = store.read(source);
        return TlsSourceWriteRules.mayFill(found, installed) ? found : accept(found, installed);
    }

    /** Stores a new authority. If several machines do so at the same time, all get that of the first one. */
    TlsSourceContent createAuthority(TlsSourceContent empty, InstalledPkiFiles installed) throws IOException {
        TlsSourceContent found = store.replace(
                empty, AuthorityIssuer.newAuthority(Threads.wallClock()).content());
        if (found.isEmpty()) {
            throw new IOException(
                    empty.source() + " was written, but Secrets Manager still finds no value in it. Run this again");
        }
        return accept(found, installed);
    }

    private static TlsSourceContent accept(TlsSourceContent found, InstalledPkiFiles installed) throws IOException {
        String members = CertificateAuthority.parse(found.content()).members().text();
        AuthorityAcceptanceRules.Signers signers = new AuthorityAcceptanceRules.Signers(
                X509Codec.belongTogether(members, members), X509Codec.shareKey(members, installed.content(PkiFile.CA)));
        refuse(AuthorityAcceptanceRules.objection(found, signers, installed));
        return found;
    }

    /** It is empty until a member has stored credentials. */
    TlsSourceContent readClient(TlsSource source) throws IOException {
        TlsSourceContent found = store.read(source);
        refuse(ClientCredentials.objection(found));
        return found;
    }

    TlsSourceContent awaitClient(TlsSource source) throws IOException {
        Retry retry = Retry.within(TIME_FOR_MEMBERS, PAUSE);
        while (retry.pause()) {
            TlsSourceContent found = readClient(source);
            if (!found.isEmpty()) {
                return found;
            }
        }
        throw new ProblemIOException(
                ProblemText.unchanged("the members have not stored a client certificate in " + source));
    }

    static void refuse(Optional<ProblemText> objection) throws IOException {
        if (objection.isPresent()) {
            throw new ProblemIOException(objection.get());
        }
    }
}
