package io.etcdaws.platform.etcd.credentials;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts what Java's trust manager trusts. If it refuses a server of another authority, the error names that authority and the file. */
final class ExplainingTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager trust;
    private final String source;

    /** The source says where the trusted authorities are, such as the path of their file. */
    ExplainingTrustManager(X509ExtendedTrustManager trust, String source) {
        this.trust = trust;
        this.source = source;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            trust.checkServerTrusted(chain, authType);
        } catch (CertificateException e) {
            throw explained(e, chain);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        try {
            trust.checkServerTrusted(chain, authType, socket);
        } catch (CertificateException e) {
            throw explained(e, chain);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            trust.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            throw explained(e, chain);
        }
    }

    /** The new exception has no cause, because messages show the last cause. */
    private CertificateException explained(CertificateException refusal, X509Certificate[] chain) {
        X509Certificate[] trusted = trust.getAcceptedIssuers();
        if (Stream.of(chain).anyMatch(it -> Stream.of(trusted).anyMatch(authority -> vouches(authority, it)))) {
            return refusal;
        }
        var issuer = chain[chain.length - 1].getIssuerX500Principal();
        boolean sameName =
                Stream.of(trusted).anyMatch(it -> it.getSubjectX500Principal().equals(issuer));
        return new CertificateException(
                "its certificate is from the authority '" + issuer.getName()
                        + "', which is not in " + source
                        + (sameName ? " (that has another authority of the same name)" : "")
                        + ". Give all nodes certificates of one authority. If the peer port has its own authority, set etcd.peer-tls.*");
    }

    private static boolean vouches(X509Certificate authority, X509Certificate certificate) {
        try {
            if (!authority.equals(certificate)) {
                certificate.verify(authority.getPublicKey());
            }
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        trust.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        trust.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        trust.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trust.getAcceptedIssuers();
    }
}
