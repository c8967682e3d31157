package io.etcdaws.node.certificates;

import io.etcdaws.node.Programs;
import io.etcdaws.node.rules.certificates.EtcdTrust;
import io.etcdaws.node.rules.certificates.Installed;
import io.etcdaws.node.rules.certificates.PkiFile;
import java.io.IOException;

/** Restarts etcd when its signers or its key for tokens have changed. */
public record TrustRestart(TlsSite site) {
    public boolean isNeeded() throws IOException {
        Installed node = site.installed();
        if (!node.separatesClients()
                || !site.machine().programs().succeeds("systemctl", "-q", "is-active", "etcd.service")) {
            return false;
        }
        EtcdCall call = askTrust(node, site.etcd(), node.content(PkiFile.TOKEN));
        return trustOf(call).needsRestart(X509.subjects(node.content(PkiFile.CLIENT_CA)));
    }

    /** One node restarts after another. */
    public Programs.Result apply(boolean unlessPaused) throws IOException {
        return unlessPaused ? site.launch("restart-etcd", "--unless-paused") : site.launch("restart-etcd");
    }

    /** Only the first token is from the current key. */
    static EtcdCall askTrust(Installed node, String endpoint, String tokens) {
        return EtcdCall.post(
                node, endpoint, "/v3/auth/role/list", "{}", tokens.lines().findFirst());
    }

    static EtcdTrust trustOf(EtcdCall call) {
        return new EtcdTrust(call.signers(), call.succeeded());
    }
}
