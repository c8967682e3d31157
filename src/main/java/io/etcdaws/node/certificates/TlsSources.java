package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.certificates.Acceptance;
import io.etcdaws.node.rules.certificates.Authority;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.Installed;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.certificates.Storage;
import io.etcdaws.node.rules.certificates.StoredValue;
import io.etcdaws.node.rules.certificates.TlsSource;
import io.etcdaws.platform.IoProblem;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** Reads authorities and clients' credentials, and refuses those that this node must not use. */
final class TlsSources {
    private static final Duration TIME_FOR_MEMBERS = Duration.ofMinutes(10);
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final Store store;
    private final InstantSource clock;

    TlsSources(Store store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /** It is only empty if this node may fill it. */
    StoredValue readAuthority(TlsSource source, Installed installed) throws IOException {
        StoredValue found = store.read(source);
        return Storage.mayFill(found, installed) ? found : accept(found, installed);
    }

    /** Stores a new authority. If several machines do so at the same time, all get that of the first one. */
    StoredValue createAuthority(StoredValue empty, Installed installed) throws IOException {
        StoredValue found =
                store.replace(empty, Issuer.newAuthority(clock.instant()).content());
        if (found.isEmpty()) {
            throw new IOException(
                    empty.source() + " was written, but Secrets Manager still finds no value in it. Run this again");
        }
        return accept(found, installed);
    }

    private static StoredValue accept(StoredValue found, Installed installed) throws IOException {
        String members = Authority.parse(found.content()).members().text();
        Acceptance.Signers signers = new Acceptance.Signers(
                X509.belongTogether(members, members), X509.shareKey(members, installed.content(PkiFile.CA)));
        refuse(Acceptance.objection(found, signers, installed));
        return found;
    }

    /** It is empty until a member has stored credentials. */
    StoredValue readClient(TlsSource source) throws IOException {
        StoredValue found = store.read(source);
        refuse(ClientCredentials.objection(found));
        return found;
    }

    StoredValue awaitClient(TlsSource source) throws IOException {
        Retry retry = Retry.within(TIME_FOR_MEMBERS, PAUSE);
        while (retry.pause()) {
            StoredValue found = readClient(source);
            if (!found.isEmpty()) {
                return found;
            }
        }
        throw new IoProblem(ProblemText.unchanged("the members have not stored a client certificate in " + source));
    }

    static void refuse(Optional<ProblemText> objection) throws IOException {
        if (objection.isPresent()) {
            throw new IoProblem(objection.get());
        }
    }
}
