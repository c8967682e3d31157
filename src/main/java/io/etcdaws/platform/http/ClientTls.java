package io.etcdaws.platform.http;

import io.etcdaws.platform.os.Threads;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** TLS that trusts the authorities of Java and some more. Created on demand, so that plain HTTP loads no certificates. */
public final class ClientTls {
    /** Java reads its authorities for its default context only once, but the distribution updates them. */
    private static final File TRUST_STORE = new File(
            System.getProperty("javax.net.ssl.trustStore", System.getProperty("java.home") + "/lib/security/cacerts"));

    private static final long FIRST_MODIFIED = TRUST_STORE.lastModified();

    private final List<X509Certificate> authorities;
    private @Nullable SSLContext extended;
    private long readModified;

    ClientTls(List<X509Certificate> authorities) {
        this.authorities = authorities;
    }

    /** Lets Java load its authorities and ciphers on another processor, by making a greeting that is never sent. A failure shows again at the first real one. */
    public static void loadInBackground() {
        Threads.start("load-tls", () -> {
            SSLEngine engine = new ClientTls(List.of()).engine("localhost", 443);
            return engine.wrap(
                    ByteBuffer.allocate(0),
                    ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
        });
    }

    SSLEngine engine(String host, int port) throws GeneralSecurityException, IOException {
        long modified = TRUST_STORE.lastModified();
        // Only the default context presents the certificate of an operator's key store.
        boolean defaultFits =
                !hasChanged(FIRST_MODIFIED, modified) || System.getProperty("javax.net.ssl.keyStore") != null;
        SSLContext context = authorities.isEmpty() && defaultFits ? SSLContext.getDefault() : extended(modified);
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** A file that is gone has the time 0. What was read from it stays in use. */
    private static boolean hasChanged(long before, long modified) {
        return modified != 0 && modified != before;
    }

    private synchronized SSLContext extended(long modified) throws GeneralSecurityException, IOException {
        if (extended == null || hasChanged(readModified, modified)) {
            List<X509Certificate> all = new ArrayList<>(authorities);
            all.addAll(List.of(TrustManagers.ofJava().getAcceptedIssuers()));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new X509TrustManager[] {TrustManagers.trusting(all)}, null);
            extended = context;
            readModified = modified;
        }
        return extended;
    }
}
