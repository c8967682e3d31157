package io.etcdaws.platform.etcd.client;

import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyPermission;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What etcd has answered to a {@link GatewayRequest}, and what the TLS handshake has shown. */
public final class GatewayAnswer {
    private final String text;
    private final Optional<HttpReply> reply;
    private final Set<String> signers;
    private final Optional<X509Certificate> certificate;

    GatewayAnswer(String text, Optional<HttpReply> reply, Set<String> signers, Optional<X509Certificate> certificate) {
        this.text = text;
        this.reply = reply;
        this.signers = signers;
        this.certificate = certificate;
    }

    public static GatewayAnswer missing(String why) {
        return missing(why, Set.of());
    }

    /** The handshake may have shown the signers before the call failed. */
    static GatewayAnswer missing(String why, Set<String> signers) {
        return new GatewayAnswer(why, Optional.empty(), signers, Optional.empty());
    }

    /** The body, or why there is none. */
    public String text() {
        return text;
    }

    /** The names of the signers that etcd accepts. */
    public Set<String> signers() {
        return signers;
    }

    /** The certificate that etcd has presented. */
    public Optional<X509Certificate> certificate() {
        return certificate;
    }

    public boolean wasAnswered() {
        return reply.isPresent();
    }

    /** Only the answer to a successful call has a header. */
    public boolean succeeded() {
        return json().fields().has("header");
    }

    /** Whether the change is made. Another node may have made it. */
    public boolean isDone() {
        return succeeded() || reply.filter(EtcdErrorClassifier::existsAlready).isPresent();
    }

    /** Whether etcd has refused the token or a certificate. Other failures, such as those of a learner, say nothing about them. */
    public boolean refusesCredentials() {
        return reply.filter(it -> !it.ok())
                .map(it -> EtcdErrorClassifier.of(it).kind())
                .filter(Set.of(EtcdException.Kind.DENIED, EtcdException.Kind.GATEWAY)::contains)
                .isPresent();
    }

    /** Whether etcd has refused the request because it has no token. */
    public boolean lacksUser() {
        return reply.filter(EtcdErrorClassifier::lacksUser).isPresent();
    }

    public List<String> roles() {
        return json().texts("roles").toList();
    }

    public List<String> users() {
        return json().texts("users").toList();
    }

    /** Those of a role. etcd leaves out the first kind of right. */
    public List<KeyPermission> permissions() {
        return json().objects("perm")
                .map(it -> new KeyPermission(
                        it.text("permType").isEmpty()
                                ? KeyPermission.Right.READ
                                : KeyPermission.Right.valueOf(it.text("permType")),
                        it.text("key"),
                        it.text("range_end")))
                .toList();
    }

    /** The host and port of the first client URL of each member that has one. */
    public List<String> clientEndpoints() {
        return json().objects("members")
                .flatMap(member -> member.texts("clientURLs").limit(1))
                .map(url -> url.replaceFirst(".*//", ""))
                .toList();
    }

    private EtcdJson json() {
        try {
            return reply.map(HttpReply::json).orElseGet(EtcdJson::new);
        } catch (EtcdException _) {
            return new EtcdJson();
        }
    }
}
