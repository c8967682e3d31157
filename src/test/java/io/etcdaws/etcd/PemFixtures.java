package io.etcdaws.etcd;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Arrays;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Test certificates and keys from openssl; they protect nothing. Each client certificate has one key in several
 * formats. The certificates are valid for a century unless noted otherwise.
 */
public final class PemFixtures {
    private PemFixtures() {}

    /** Signs all certificates here but the RSA one. */
    static final String CA = """
            -----BEGIN CERTIFICATE-----
            MIIBezCCASGgAwIBAgIUDsZqkPSXzm1RS1laZaTRuORju3UwCgYIKoZIzj0EAwIw
            EjEQMA4GA1UEAwwHdGVzdCBDQTAgFw0yNjExMjIyMDQ1MzdaGA8yMTI2MTAyOTIw
            NDUzN1owEjEQMA4GA1UEAwwHdGVzdCBDQTBZMBMGByqGSM49AgEGCCqGSM49AwEH
            A0IABLQfhSXxMlIBeMygKiB1aQj7i9rTTXE+xbdcbjt1y1JYM45No4t6Q8LJ7Emi
            rCcePEEJK15asVU6IQ0fuSPKW2KjUzBRMB0GA1UdDgQWBBS7DTwn6u1coE2Iim6T
            tQFcJ3hdKjAfBgNVHSMEGDAWgBS7DTwn6u1coE2Iim6TtQFcJ3hdKjAPBgNVHRMB
            Af8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIQDQkQt0Hici6mSO3/tGxnWktdSV
            jSrS6O8o0ohy8GwOJgIgUPIujSIGLv3TB4FQzxYt3GRsVjtIuzkToLe6EWzqjmA=
            -----END CERTIFICATE-----
            """;

    /** For 127.0.0.1 and localhost. */
    static final String SERVER_CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIBwDCCAWegAwIBAgIUDc9oUo1h7KXe+lFACE2qIPal2KYwCgYIKoZIzj0EAwIw
            EjEQMA4GA1UEAwwHdGVzdCBDQTAgFw0yNjExMjIyMDQ1MzdaGA8yMTI2MTAyOTIw
            NDUzN1owETEPMA0GA1UEAwwGc2VydmVyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcD
            QgAEz9eg1OIgGHbSx9GctE3DqtZSAaGIT41cfmAnehaIjufcgYXMYAHSApbRyAMg
            4KfhgICasu9Cf2ZjE520EoMyMqOBmTCBljAJBgNVHRMEAjAAMA4GA1UdDwEB/wQE
            AwIHgDAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwGgYDVR0RBBMwEYcE
            fwAAAYIJbG9jYWxob3N0MB0GA1UdDgQWBBQYiXRf2OLtQPAvweoNBLaPCT38djAf
            BgNVHSMEGDAWgBS7DTwn6u1coE2Iim6TtQFcJ3hdKjAKBggqhkjOPQQDAgNHADBE
            AiAbj7+oSSfj7b75E5If3LGVMumVOpjGPUf/Av9UUZKBxgIgaQbd8s+XBHuqJfoS
            pT7NY3I6jp3yU3BqTZzdB2m5gJ0=
            -----END CERTIFICATE-----
            """;

    /** SEC1. */
    static final String SERVER_KEY = """
            -----BEGIN EC PRIVATE KEY-----
            MHcCAQEEIGx34y0lK/RWynpfaF4gND6BnY9EP6W0jLqbBHyhqwchoAoGCCqGSM49
            AwEHoUQDQgAEz9eg1OIgGHbSx9GctE3DqtZSAaGIT41cfmAnehaIjufcgYXMYAHS
            ApbRyAMg4KfhgICasu9Cf2ZjE520EoMyMg==
            -----END EC PRIVATE KEY-----
            """;

    /** Has no host name. */
    static final String CLIENT_CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIBpDCCAUmgAwIBAgIUDc9oUo1h7KXe+lFACE2qIPal2KcwCgYIKoZIzj0EAwIw
            EjEQMA4GA1UEAwwHdGVzdCBDQTAgFw0yNjExMjIyMDQ1MzdaGA8yMTI2MTAyOTIw
            NDUzN1owETEPMA0GA1UEAwwGY2xpZW50MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcD
            QgAE256UAhMTSyyQhBudlUzZinXT7gKXl9eo+JFJafPu8aT6msTr7LDfH2icE0Mm
            M+ejk4IK/q/MnkG8dI6Qr6MdhKN8MHowCQYDVR0TBAIwADAOBgNVHQ8BAf8EBAMC
            B4AwHQYDVR0lBBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMB0GA1UdDgQWBBRwKXVN
            5zuoOU18ZS3r92nXMVkA9DAfBgNVHSMEGDAWgBS7DTwn6u1coE2Iim6TtQFcJ3hd
            KjAKBggqhkjOPQQDAgNJADBGAiEAma/UPZq0leN3EjXCWrK1hzcBxL5Z9P9lfhnS
            R+LApOECIQDclAMd1nvcs0M4TdTZhAP1a7QMCvjSbHgtFADeJibpUg==
            -----END CERTIFICATE-----
            """;

    static final String CLIENT_KEY_PKCS8 = """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgK9tihvVMwo8vuyRk
            vN5UxcF4Ilx0cYhtgyCBlaMA8sShRANCAATbnpQCExNLLJCEG52VTNmKddPuApeX
            16j4kUlp8+7xpPqaxOvssN8faJwTQyYz56OTggr+r8yeQbx0jpCvox2E
            -----END PRIVATE KEY-----
            """;

    /** As cfssl writes it. */
    static final String CLIENT_KEY_SEC1 = """
            -----BEGIN EC PRIVATE KEY-----
            MHcCAQEEICvbYob1TMKPL7skZLzeVMXBeCJcdHGIbYMggZWjAPLEoAoGCCqGSM49
            AwEHoUQDQgAE256UAhMTSyyQhBudlUzZinXT7gKXl9eo+JFJafPu8aT6msTr7LDf
            H2icE0MmM+ejk4IK/q/MnkG8dI6Qr6MdhA==
            -----END EC PRIVATE KEY-----
            """;

    private static final String EC_PARAMETERS = block("EC PARAMETERS", "BggqhkjOPQMBBw==");

    /** As {@code openssl ecparam -genkey} writes it. */
    static final String CLIENT_KEY_SEC1_AFTER_PARAMETERS = EC_PARAMETERS + CLIENT_KEY_SEC1;

    /** The curve is only in the parameters. */
    static final String CLIENT_KEY_SEC1_WITHOUT_CURVE = EC_PARAMETERS + """
            -----BEGIN EC PRIVATE KEY-----
            MCUCAQEEICvbYob1TMKPL7skZLzeVMXBeCJcdHGIbYMggZWjAPLE
            -----END EC PRIVATE KEY-----
            """;

    /** Self-signed. */
    static final String RSA_CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIB+jCCAWOgAwIBAgIURPp3uqY1nHqURzLVO5Mepq5GMrYwDQYJKoZIhvcNAQEL
            BQAwDjEMMAoGA1UEAwwDcnNhMCAXDTI2MTIyNDAyMzU1MloYDzIxMjYxMTMwMDIz
            NTUyWjAOMQwwCgYDVQQDDANyc2EwgZ8wDQYJKoZIhvcNAQEBBQADgY0AMIGJAoGB
            ALkgfTxzSo3Y5sULOcFMaxJkLr0WLN5wc6IZOv7D+D34XhlMo1jV8LxhLvFd+rWA
            yrBtQFTRR1/berVAlbTw/R198RUl9Ph6SVIT3Mw8CtpQfAROJX1YkfdJyr/Ze0Ef
            B2dC1204fnXCX8cvUOGPCq7gPAmnYOmaO/RZilapA2XJAgMBAAGjUzBRMB0GA1Ud
            DgQWBBQ0EmgP1Ka9UJcGul5VJc+F9ERLODAfBgNVHSMEGDAWgBQ0EmgP1Ka9UJcG
            ul5VJc+F9ERLODAPBgNVHRMBAf8EBTADAQH/MA0GCSqGSIb3DQEBCwUAA4GBADzE
            eVbe7+pizudvOufztTJ3TzVtJ7xP8x2clS69GAdKTnktA9bFy/S2xH2qaAXBFrfA
            ZV+BiDBQWSZYuZYCxckzPIn8qh0/JIQRgsC+mk4UB7USyoQ6PhYcaDsBLQ7ZgbhS
            5mr2Rj9ZG137MMeopoI0zWWrngeC+WbYOiThTcjz
            -----END CERTIFICATE-----
            """;

    /** An authority that has signed none of the others. */
    static final String OTHER_CA = RSA_CERTIFICATE;

    static final String RSA_KEY_PKCS8 = """
            -----BEGIN PRIVATE KEY-----
            MIICeAIBADANBgkqhkiG9w0BAQEFAASCAmIwggJeAgEAAoGBALkgfTxzSo3Y5sUL
            OcFMaxJkLr0WLN5wc6IZOv7D+D34XhlMo1jV8LxhLvFd+rWAyrBtQFTRR1/berVA
            lbTw/R198RUl9Ph6SVIT3Mw8CtpQfAROJX1YkfdJyr/Ze0EfB2dC1204fnXCX8cv
            UOGPCq7gPAmnYOmaO/RZilapA2XJAgMBAAECgYEAruX+64mQugpdm3NLkU99KNb1
            QTceFNjwpghoMCE8+m8Xl5dMC7WzxoWaL/a10Zxn4d6VlIxTfkCA4ZSu20+CEStD
            skImxeUCNclob0XKcMDM6q5CA6suober5P2V8RmOxq60CvcDIZ9mPFYcGfOQ147D
            rN8yfWWFI+O1C21aicECQQDhFeYR2KktRq2rEaxgMZT9L+dmtp5UMYzUC4uGTyN0
            NyIb1p5GCBqQhGbvNUhiP6d/4x0CghhCZHCLUMVxQwQ9AkEA0o2g32Gn2VscoSoF
            DqGoYLg+dtG/QhbEGxeuzZyM39poQe7j58UPfMbveQPdg3n+XU60gBdgiKL3UuBp
            XdTkfQJBAKlMnWZi/qzNcqcvfeZEpPnjZDv/tAtD0ddUb7ewIsyxA3jI7vdh9Qkq
            bXoTK8SqeERbAWD3lWOqxHQlZr0QWUkCQHLcoG48L/z7H1ssOSYKOnjJCgp30gaT
            tNeyy8GPLarQ0x9k2x+M+S3wuKMj4Kvg2Uq9rOpT1m2zuYiUs+ZkRWECQQC6DWy5
            C3fwEQ/BkwTJcAtIeRQegOeeYv98RQnmjY6yLCWKFNrhJLLJh+Vea9mGEci6fiYp
            N5SJaskKPvH2UOfX
            -----END PRIVATE KEY-----
            """;

    /** The key inside the PKCS#8 wrapper. */
    static final String RSA_KEY_PKCS1 = rsa(RSA_KEY_PKCS8);

    private static String rsa(String pkcs8) {
        byte[] wrapped = Base64.getMimeDecoder().decode(pkcs8.replaceAll("-----.*-----", ""));
        byte[] key = Arrays.copyOfRange(wrapped, 26, wrapped.length);
        return block("RSA PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key));
    }

    static final String ED25519_CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIBdzCCARygAwIBAgIUDc9oUo1h7KXe+lFACE2qIPal2KkwCgYIKoZIzj0EAwIw
            EjEQMA4GA1UEAwwHdGVzdCBDQTAgFw0yNjExMjIyMDQ1MzdaGA8yMTI2MTAyOTIw
            NDUzN1owEzERMA8GA1UEAwwIZWRjbGllbnQwKjAFBgMrZXADIQCTW2NT9pAbpdUM
            AGDGbgbqkiGzu+9qptUaLWbCqUorTKN8MHowCQYDVR0TBAIwADAOBgNVHQ8BAf8E
            BAMCB4AwHQYDVR0lBBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMB0GA1UdDgQWBBTv
            A+Py1J/NaiabktTLfDwWIsvkhTAfBgNVHSMEGDAWgBS7DTwn6u1coE2Iim6TtQFc
            J3hdKjAKBggqhkjOPQQDAgNJADBGAiEA+NheDFHlk1l+elGvCyi9Fidkm7AkdTHs
            qTAuPQkgM0ACIQCGDDSbHPfRs4NrAoJ/Ys6JNCB6Xo2o7elC9w0v4HfgVw==
            -----END CERTIFICATE-----
            """;

    static final String ED25519_KEY = """
            -----BEGIN PRIVATE KEY-----
            MC4CAQAwBQYDK2VwBCIEIL0v7RRcPTzJE5jPtnolDcsj3pcaFj1wG8d3miz2f0Fy
            -----END PRIVATE KEY-----
            """;

    /** With text before it, as openssl writes it. Expired 2021-01-01. */
    static final String EXPIRED_CERTIFICATE = """
            Certificate:
                Data:
                    Version: 3 (0x2)
            -----BEGIN CERTIFICATE-----
            MIIBljCCATygAwIBAgIBATAKBggqhkjOPQQDAjASMRAwDgYDVQQDDAd0ZXN0IENB
            MB4XDTIwMDEwMTAwMDAwMFoXDTIxMDEwMTAwMDAwMFowGTEXMBUGA1UEAwwOZXhw
            aXJlZCBjbGllbnQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATbnpQCExNLLJCE
            G52VTNmKddPuApeX16j4kUlp8+7xpPqaxOvssN8faJwTQyYz56OTggr+r8yeQbx0
            jpCvox2Eo3wwejAJBgNVHRMEAjAAMA4GA1UdDwEB/wQEAwIHgDAdBgNVHSUEFjAU
            BggrBgEFBQcDAQYIKwYBBQUHAwIwHQYDVR0OBBYEFHApdU3nO6g5TXxlLev3adcx
            WQD0MB8GA1UdIwQYMBaAFLsNPCfq7VygTYiKbpO1AVwneF0qMAoGCCqGSM49BAMC
            A0gAMEUCIQCIawwfsrcS6IwQ/oeM7ZJqAFsbQsVEIh1LsK7xu4DdwwIgSzqtKH1f
            zAJWMF31Ts6Biwr0+fQeqU6jPxDWovYgn5w=
            -----END CERTIFICATE-----
            """;

    /** For a server at 127.0.0.1 that trusts the client certificate, or a client that trusts the server. */
    public static SSLContext serverContext() throws GeneralSecurityException, IOException {
        try {
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(null, null);
            keys.setCertificateEntry("ca", pem(CA).certificates().get(0));
            keys.setKeyEntry(
                    "server",
                    pem(SERVER_KEY).privateKey(),
                    new char[0],
                    pem(SERVER_CERTIFICATE).certificates().toArray(Certificate[]::new));
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(keys);
            KeyManagerFactory identity = KeyManagerFactory.getInstance("SunX509");
            identity.init(keys, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (CredentialsException e) {
            throw new AssertionError(e);
        }
    }

    static Pem pem(String text) {
        return new Pem(Path.of("test.pem"), text);
    }

    static String block(String label, String content) {
        return "-----BEGIN " + label + "-----\n" + content + "\n-----END " + label + "-----\n";
    }
}
