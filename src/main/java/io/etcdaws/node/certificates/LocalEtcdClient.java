package io.etcdaws.node.certificates;

import io.etcdaws.node.Machine;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.platform.http.JdkHttpCaller;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Calls the etcd of this node, with the files that were read. */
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
                ? EtcdTlsCall.get(new PkiDirectory(machine).read(), endpoint, "/version")
                        .answer()
                : Threads.await(JdkHttpCaller.fetch("http://" + endpoint + "/version"))
                        .orElse("");
    }

    static LocalEtcdClient at(CertificateContext context) throws IOException {
        return new LocalEtcdClient(context.installed(), context.etcd());
    }

    EtcdTlsCall callAnonymously(String path, String body) {
        return EtcdTlsCall.post(node, endpoint, path, body, Optional.empty());
    }

    /** Tries each token, because etcd may use either key during a rotation. */
    EtcdTlsCall callAsRoot(String path, String body) {
        EtcdTlsCall call = new EtcdTlsCall("there is no token in " + PkiFile.TOKEN.path(), Set.of(), Optional.empty());
        for (String token : node.content(PkiFile.TOKEN).lines().toList()) {
            call = EtcdTlsCall.post(node, endpoint, path, body, Optional.of(token));
            if (isDone(call)) {
                break;
            }
        }
        return call;
    }

    /** Another node may have made the same change. */
    static boolean isDone(EtcdTlsCall call) {
        return call.succeeded() || call.answer().contains("already exists");
    }
}
