package io.etcdaws.node.certificates;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.platform.etcd.credentials.ClientKeyManager;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.http.JdkHttpCaller;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * One call of etcd's JSON API with this node's certificate, and what its TLS handshake has shown.
 *
 * @param answer the body, or why there is none
 * @param signers the names of the signers that etcd accepts
 * @param certificate the one that etcd has presented
 */
record EtcdTlsCall(String answer, Set<String> signers, Optional<X509Certificate> certificate) {

    static EtcdTlsCall post(InstalledPkiFiles node, String endpoint, String path, String body, Optional<String> token) {
        return send(node, endpoint, path, Optional.of(body), token);
    }

    static EtcdTlsCall get(InstalledPkiFiles node, String endpoint, String path) {
        return send(node, endpoint, path, Optional.empty(), Optional.empty());
    }

    private static EtcdTlsCall send(
            InstalledPkiFiles node, String endpoint, String path, Optional<String> body, Optional<String> token) {
        try {
            PrivateKey key = X509Codec.key(node.content(PkiFile.NODE_KEY))
                    .orElseThrow(() -> new IOException("cannot read a key in " + PkiFile.NODE_KEY.path()));
            ClientKeyManager identity = new ClientKeyManager(X509Codec.certificates(node.content(PkiFile.NODE)), key);
            SSLContext tls = identity.trusting(X509Codec.certificates(node.content(PkiFile.CA)));
            JdkHttpCaller.Answer answer =
                    JdkHttpCaller.send("https://" + endpoint + path, Optional.of(tls), body, token);
            return new EtcdTlsCall(answer.body().strip(), identity.acceptedSigners(), answer.certificate());
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            return new EtcdTlsCall(
                    "cannot call " + endpoint + ": " + FileErrors.describe(e), Set.of(), Optional.empty());
        }
    }

    boolean wasAnswered() {
        return certificate.isPresent();
    }

    /** Only the answer to a successful call has a header. */
    boolean succeeded() {
        return json().has("header");
    }

    /** The elements of a list in the answer. etcd leaves out an empty list. */
    Stream<JsonElement> list(String name) {
        return json().get(name) instanceof JsonArray list ? list.asList().stream() : Stream.empty();
    }

    private JsonObject json() {
        try {
            return JsonParser.parseString(answer) instanceof JsonObject object ? object : new JsonObject();
        } catch (JsonParseException _) {
            return new JsonObject();
        }
    }
}
