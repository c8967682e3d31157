package io.etcdaws.platform.etcd.client;

import io.etcdaws.platform.etcd.KeyPermission;
import io.etcdaws.platform.etcd.credentials.ClientKeyManager;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.http.JdkHttpCaller;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * A request to etcd of the commands that manage certificates. They start no actors, and need the result of a new TLS handshake. So the JDK
 * sends the request, and not {@link EtcdConnection}.
 */
public final class GatewayRequest {
    public static final GatewayRequest VERSION = new GatewayRequest("/version", Optional.empty());
    public static final GatewayRequest LIST_MEMBERS = post("/cluster/member/list", new EtcdJson());
    public static final GatewayRequest LIST_ROLES = post("/auth/role/list", new EtcdJson());
    public static final GatewayRequest ENABLE_AUTHENTICATION = post("/auth/enable", new EtcdJson());
    public static final GatewayRequest DISABLE_AUTHENTICATION = post("/auth/disable", new EtcdJson());
    public static final GatewayRequest LIST_USERS = post("/auth/user/list", new EtcdJson());

    private final String path;
    private final Optional<String> body;

    private GatewayRequest(String path, Optional<String> body) {
        this.path = path;
        this.body = body;
    }

    private static GatewayRequest post(String path, EtcdJson body) {
        return new GatewayRequest("/v3" + path, Optional.of(body.fields().toString()));
    }

    public static GatewayRequest addRole(String role) {
        return post("/auth/role/add", new EtcdJson().put("name", role));
    }

    public static GatewayRequest getRole(String role) {
        return post("/auth/role/get", new EtcdJson().put("role", role));
    }

    public static GatewayRequest getUser(String user) {
        return post("/auth/user/get", new EtcdJson().put("name", user));
    }

    public static GatewayRequest deleteRole(String role) {
        return post("/auth/role/delete", new EtcdJson().put("role", role));
    }

    public static GatewayRequest grantPermission(String role, KeyPermission permission) {
        EtcdJson range = new EtcdJson()
                .put("permType", permission.right().name())
                .put("key", permission.from())
                .put("range_end", permission.to());
        return post("/auth/role/grant", new EtcdJson().put("name", role).put("perm", range));
    }

    public static GatewayRequest addUserWithoutPassword(String user) {
        return post(
                "/auth/user/add",
                new EtcdJson().put("name", user).put("options", new EtcdJson().put("no_password", true)));
    }

    public static GatewayRequest deleteUser(String user) {
        return post("/auth/user/delete", new EtcdJson().put("name", user));
    }

    public static GatewayRequest grantRole(String user, String role) {
        return post("/auth/user/grant", new EtcdJson().put("user", user).put("role", role));
    }

    /** Blocks. Any HTTP status counts as an answer. The endpoint is a host and a port. */
    public GatewayAnswer send(
            String endpoint, ClientKeyManager identity, List<X509Certificate> authorities, Optional<String> token)
            throws IOException, GeneralSecurityException {
        String url = "https://" + endpoint + path;
        SSLContext tls = identity.trusting(authorities);
        JdkHttpCaller.Answer answer;
        try {
            answer = JdkHttpCaller.send(url, Optional.of(tls), body, token);
        } catch (IOException e) {
            return GatewayAnswer.missing(
                    "cannot call " + endpoint + ": " + FileErrors.describe(e), identity.acceptedSigners());
        }
        HttpReply reply = new HttpReply(url, answer.status(), Optional.empty(), Optional.empty(), answer.body());
        return new GatewayAnswer(
                answer.body().strip(), Optional.of(reply), identity.acceptedSigners(), answer.certificate());
    }
}
