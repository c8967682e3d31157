package io.etcdaws.platform.http;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** TLS that trusts the authorities of Java and some more. Created on demand, so that plain HTTP loads no certificates. */
final class ClientTls {
    private final List<X509Certificate> authorities;
    private @Nullable SSLContext extended;

    ClientTls(List<X509Certificate> authorities) {
        this.authorities = authorities;
    }

    SSLEngine engine(String host, int port) throws GeneralSecurityException, IOException {
        SSLContext context = authorities.isEmpty() ? SSLContext.getDefault() : extended();
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    private synchronized SSLContext extended() throws GeneralSecurityException, IOException {
        if (extended == null) {
            List<X509Certificate> all = new ArrayList<>(authorities);
            all.addAll(List.of(trustManager(null).getAcceptedIssuers()));
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < all.size(); i++) {
                store.setCertificateEntry("authority-" + i, all.get(i));
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new X509TrustManager[] {trustManager(store)}, null);
            extended = context;
        }
        return extended;
    }

    /** Trusts a store, or else what Java trusts. */
    private static X509TrustManager trustManager(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }
}
