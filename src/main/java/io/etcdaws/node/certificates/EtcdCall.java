package io.etcdaws.node.certificates;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.etcdaws.files.LimitedFile;
import io.etcdaws.rules.certificates.Installed;
import io.etcdaws.rules.certificates.PkiFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * One call of etcd's JSON API with this node's certificate, on a connection of its own. It uses the JDK's client, which shows the TLS handshake and
 * needs no actors.
 *
 * @param answer the body, or why there is none
 * @param signers the names of the signers that etcd accepts
 * @param certificate the one that etcd has presented
 */
record EtcdCall(String answer, Set<String> signers, Optional<X509Certificate> certificate) {
    private static final int TIMEOUT_MILLIS = 10_000;

    static EtcdCall post(Installed node, String endpoint, String path, String body, Optional<String> token) {
        try {
            Identity identity = new Identity(node);
            HttpsURLConnection connection = (HttpsURLConnection)
                    URI.create("https://" + endpoint + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setSSLSocketFactory(context(identity, node).getSocketFactory());
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Connection", "close");
            token.ifPresent(it -> connection.setRequestProperty("Authorization", it));
            connection.setDoOutput(true);
            try {
                connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
                X509Certificate presented = (X509Certificate) connection.getServerCertificates()[0];
                return new EtcdCall(read(connection), identity.signers, Optional.of(presented));
            } finally {
                connection.disconnect();
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            return new EtcdCall("cannot call " + endpoint + ": " + e.getMessage(), Set.of(), Optional.empty());
        }
    }

    private static String read(HttpsURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        try (InputStream body = status < HttpsURLConnection.HTTP_BAD_REQUEST
                ? connection.getInputStream()
                : connection.getErrorStream()) {
            return body == null
                    ? "HTTP " + status
                    : new String(LimitedFile.readBytes(body, "the answer", LimitedFile.MIB), StandardCharsets.UTF_8)
                            .strip();
        }
    }

    private static SSLContext context(Identity identity, Installed node) throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        for (X509Certificate signer : X509.certificates(node.content(PkiFile.CA))) {
            trusted.setCertificateEntry("ca-" + trusted.size(), signer);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {identity}, trust.getTrustManagers(), null);
        return context;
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
        } catch (JsonParseException e) {
            return new JsonObject();
        }
    }

    /** Offers this node's certificate, and notes which signers the server asks for. */
    private static final class Identity implements X509KeyManager {
        private static final String ALIAS = "node";

        private final List<X509Certificate> chain;
        private final PrivateKey key;
        private Set<String> signers = Set.of();

        Identity(Installed node) throws IOException {
            chain = X509.certificates(node.content(PkiFile.NODE));
            key = X509.key(node.content(PkiFile.NODE_KEY))
                    .orElseThrow(() -> new IOException("cannot read a key in " + PkiFile.NODE_KEY.path()));
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
            signers = Stream.ofNullable(issuers)
                    .flatMap(Arrays::stream)
                    .map(Principal::getName)
                    .collect(Collectors.toSet());
            return Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
        }

        @Override
        public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return chain.toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }

        @Override
        public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(
                String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return null;
        }
    }
}
