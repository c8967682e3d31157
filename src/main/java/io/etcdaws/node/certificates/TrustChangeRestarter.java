package io.etcdaws.node.certificates;

import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.node.Machine;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.certificates.EtcdTrust;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.certificates.TrustRestartRules;
import io.etcdaws.platform.etcd.client.GatewayAnswer;
import io.etcdaws.platform.etcd.client.GatewayRequest;
import java.io.IOException;
import java.util.Optional;

/** Restarts etcd when its signers or its key for tokens have changed, or when the node needs a new key. */
public record TrustChangeRestarter(CertificateContext context) {
    public boolean isNeeded() throws IOException {
        if (context.tlsStage().equals(Optional.of(TlsStage.OFF))) {
            return false; // etcd uses none of the files.
        }
        InstalledPkiFiles node = context.installed();
        boolean canBeAsked = node.separatesClients()
                && context.machine().programs().succeeds("systemctl", "-q", "is-active", "etcd.service");
        Optional<EtcdTrust> trust = canBeAsked
                // A learner, or a member without quorum, fails the call although it knows the key of the token.
                ? Optional.of(askTrust(node, context.etcd(), node.content(PkiFile.TOKEN)))
                        .map(answer -> new EtcdTrust(answer.signers(), !answer.refusesCredentials()))
                : Optional.empty();
        return TrustRestartRules.isNeeded(awaitsNewKey(), trust, X509Codec.subjects(node.content(PkiFile.CLIENT_CA)));
    }

    /** Whether etcd runs with a certificate of an earlier signer. etcd-aws-renew.service replaces it and its key before the next start. */
    public boolean awaitsNewKey() throws IOException {
        InstalledPkiFiles node = context.installed();
        return runsWithEarlierSigner(context.machine(), node, new PemSection(node.content(PkiFile.CA)));
    }

    static boolean runsWithEarlierSigner(Machine machine, InstalledPkiFiles node, PemSection signers)
            throws IOException {
        return X509Codec.certificate(node.content(PkiFile.NODE))
                        .filter(it -> !X509Codec.isSigned(it, signers))
                        .isPresent()
                && !isEtcdStopped(machine);
    }

    /** An etcd that waits for its quorum is not active yet, but has a process. If systemd does not answer, etcd may run. */
    private static boolean isEtcdStopped(Machine machine) throws IOException {
        return machine.programs()
                .run("systemctl", "show", "--value", "-p", "MainPID", "etcd.service")
                .output()
                .strip()
                .equals("0");
    }

    /** One node restarts after another. */
    public ProgramRunner.Result apply(boolean unlessPaused) throws IOException {
        return unlessPaused ? context.launch("restart-etcd", "--unless-paused") : context.launch("restart-etcd");
    }

    /** Only the first token is from the current key. */
    static GatewayAnswer askTrust(InstalledPkiFiles node, String endpoint, String tokens) {
        return new LocalEtcdClient(node, endpoint)
                .call(GatewayRequest.LIST_ROLES, tokens.lines().findFirst());
    }

    static EtcdTrust trustOf(GatewayAnswer answer) {
        return new EtcdTrust(answer.signers(), answer.succeeded());
    }
}
