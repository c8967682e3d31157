package io.etcdaws.platform.http;

import io.etcdaws.model.etcd.HostAddress;
import java.util.Optional;

/**
 * An HTTP proxy.
 *
 * @param source the variable or property that names it
 */
public record ProxyServer(HostAddress host, int port, Optional<Login> login, String source) {
    /** The user and password for Basic authentication. */
    public record Login(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    /** For messages; without the login. */
    @Override
    public String toString() {
        return "the proxy " + host.inUrl() + ":" + port + " (" + source + ")";
    }
}
