package io.etcdaws.node.certificates;

import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.certificates.EtcdTrust;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PkiFile;
import java.io.IOException;

/** Restarts etcd when its signers or its key for tokens have changed. */
public record TrustChangeRestarter(CertificateContext site) {
    public boolean isNeeded() throws IOException {
        InstalledPkiFiles node = site.installed();
        if (!node.separatesClients()
                || !site.machine().programs().succeeds("systemctl", "-q", "is-active", "etcd.service")) {
            return false;
        }
        EtcdTlsCall call = askTrust(node, site.etcd(), node.content(PkiFile.TOKEN));
        return trustOf(call).needsRestart(X509Codec.subjects(node.content(PkiFile.CLIENT_CA)));
    }

    /** One node restarts after another. */
    public ProgramRunner.Result apply(boolean unlessPaused) throws IOException {
        return unlessPaused ? site.launch("restart-etcd", "--unless-paused") : site.launch("restart-etcd");
    }

    /** Only the first token is from the current key. */
    static EtcdTlsCall askTrust(InstalledPkiFiles node, String endpoint, String tokens) {
        return EtcdTlsCall.post(
                node, endpoint, "/v3/auth/role/list", "{}", tokens.lines().findFirst());
    }

    static EtcdTrust trustOf(EtcdTlsCall call) {
        return new EtcdTrust(call.signers(), call.succeeded());
    }
}
