package io.etcdaws.node.certificates;

import io.etcdaws.node.Machine;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.platform.etcd.client.GatewayAnswer;
import io.etcdaws.platform.etcd.client.GatewayRequest;
import io.etcdaws.platform.etcd.credentials.ClientKeyManager;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.http.JdkHttpCaller;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.Optional;

/** Calls an etcd, usually that of this node, with the certificate and the tokens of this node. */
public record LocalEtcdClient(InstalledPkiFiles node, String endpoint) {
    /** The host and port at which setup has made this node's etcd answer HTTP. */
    public static String endpointOn(Machine machine) throws IOException {
        return "127.0.0.1:"
                + StoredSetupOptions.setting(
                                machine,
                                "ETCD_AWS_ETCD_CLIENT_HTTP_PORT",
                                "ETCD_AWS_ETCD_CLIENT_PORT",
                                "ETCD_CLIENT_PORT")
                        .orElse("2379");
    }

    /** The page {@code /version}, or a text without versions if etcd does not answer. */
    public static String versions(Machine machine, String endpoint, boolean tls) throws IOException {
        return tls
                ? new LocalEtcdClient(new PkiDirectory(machine).read(), endpoint)
                        .callAnonymously(GatewayRequest.VERSION)
                        .text()
                : Threads.await(JdkHttpCaller.fetch("http://" + endpoint + "/version"))
                        .orElse("");
    }

    static LocalEtcdClient at(CertificateContext context) throws IOException {
        return new LocalEtcdClient(context.installed(), context.etcd());
    }

    GatewayAnswer callAnonymously(GatewayRequest request) {
        return call(request, Optional.empty());
    }

    /** Tries each token, because etcd may use either key during a rotation. */
    GatewayAnswer callAsRoot(GatewayRequest request) {
        GatewayAnswer answer = GatewayAnswer.missing("there is no token in " + PkiFile.TOKEN.path());
        for (String token : node.content(PkiFile.TOKEN).lines().toList()) {
            answer = call(request, Optional.of(token));
            if (answer.isDone()) {
                break;
            }
        }
        return answer;
    }

    GatewayAnswer call(GatewayRequest request, Optional<String> token) {
        try {
            PrivateKey key = X509Codec.key(node.content(PkiFile.NODE_KEY))
                    .orElseThrow(() -> new IOException("cannot read a key in " + PkiFile.NODE_KEY.path()));
            ClientKeyManager identity = new ClientKeyManager(X509Codec.certificates(node.content(PkiFile.NODE)), key);
            return request.send(endpoint, identity, X509Codec.certificates(node.content(PkiFile.CA)), token);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            return GatewayAnswer.missing("cannot call " + endpoint + ": " + FileErrors.describe(e));
        }
    }
}
