package io.etcdaws.platform.etcd.credentials;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Test certificates and keys, which openssl generates once per test run. */
public final class PemFixtures {
    private static final Path DIRECTORY = assertDoesNotThrow(() -> generate("""
            openssl ecparam -name prime256v1 -out curve
            openssl req -x509 -newkey ec:curve -noenc -subj '/CN=test CA' -keyout ca.key -out ca.pem
            openssl req -x509 -newkey rsa:2048 -noenc -days 31 -subj /CN=rsa -keyout rsa.pkcs8 -out rsa.pem
            openssl rsa -in rsa.pkcs8 -traditional -out rsa.pkcs1

            openssl ecparam -in curve -genkey -noout -out server.key
            openssl ecparam -in curve -genkey -noout -out client.key
            openssl pkey -in client.key -out client.pkcs8
            openssl genpkey -algorithm ed25519 -out ed25519.key
            # openssl always names the curve in a key. So wrap only the version and the secret in a new DER sequence.
            openssl ec -in client.key -outform DER -out client.der
            { printf '\\060\\045'; tail -c +3 client.der | head -c 37; } | openssl base64 -out client.without-curve

            sign() {
                name=$1; shift
                openssl req -CA ca.pem -CAkey ca.key -key $name.key -subj /CN=$name -out $name.pem -config /dev/null \\
                    -addext basicConstraints=CA:FALSE -addext keyUsage=critical,digitalSignature \\
                    -addext extendedKeyUsage=serverAuth,clientAuth "$@"
            }
            sign server -addext subjectAltName=IP:127.0.0.1,DNS:localhost,DNS:aws.test
            sign client
            sign ed25519

            # Only "openssl ca" accepts dates in the past. It requires a database and a policy.
            touch index
            printf '%s\\n' database=index serial=serial '[names]' commonName=supplied >ca.conf
            openssl req -new -key client.key -subj '/CN=expired client' -out expired.csr
            openssl ca -batch -config ca.conf -name default -policy names -cert ca.pem -keyfile ca.key -md sha256 -rand_serial \\
                -startdate 20200101000000Z -enddate 20210101000000Z -in expired.csr -outdir . -out expired.pem
            """));

    /** Signs all certificates here but the RSA one. */
    public static final String CA = read("ca.pem");

    public static final String SERVER_CERTIFICATE = read("server.pem");
    static final String SERVER_KEY = read("server.key");
    public static final String CLIENT_CERTIFICATE = read("client.pem");
    static final String CLIENT_KEY_PKCS8 = read("client.pkcs8");
    static final String RSA_CERTIFICATE = read("rsa.pem");
    static final String RSA_KEY_PKCS8 = read("rsa.pkcs8");
    static final String RSA_KEY_PKCS1 = read("rsa.pkcs1");
    static final String ED25519_CERTIFICATE = read("ed25519.pem");
    static final String ED25519_KEY = read("ed25519.key");

    /** As cfssl writes it. */
    public static final String CLIENT_KEY_SEC1 = read("client.key");

    /** As {@code openssl ecparam -genkey} writes it. */
    static final String CLIENT_KEY_SEC1_AFTER_PARAMETERS = read("curve") + CLIENT_KEY_SEC1;

    /** The curve is only in the parameters. */
    static final String CLIENT_KEY_SEC1_WITHOUT_CURVE =
            read("curve") + block("EC PRIVATE KEY", read("client.without-curve").strip());

    /** An authority that has signed none of the others. It expires a day after {@link #CA}. */
    public static final String OTHER_CA = RSA_CERTIFICATE;

    /** With text before it, as openssl writes it. */
    static final String EXPIRED_CERTIFICATE = read("expired.pem");

    private PemFixtures() {}

    private static Path generate(String script) throws IOException, InterruptedException {
        File directory = Files.createTempDirectory("pem-fixtures").toFile();
        directory.deleteOnExit();
        ProcessBuilder builder = new ProcessBuilder("sh", "-exc", script).directory(directory);
        Process shell = builder.redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, shell.waitFor(), output);
        Stream.of(directory.listFiles()).forEach(File::deleteOnExit);
        return directory.toPath();
    }

    private static String read(String file) {
        return assertDoesNotThrow(() -> Files.readString(DIRECTORY.resolve(file)));
    }

    /** For a server at 127.0.0.1 that trusts the client certificate, or a client that trusts the server. */
    public static SSLContext serverContext() throws GeneralSecurityException, IOException {
        try {
            KeyStore keys = KeyStore.getInstance("JKS"); // PKCS12 hashes the password 10,000 times
            keys.load(null, null);
            keys.setCertificateEntry("ca", pem(CA).certificates().getFirst());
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

    public static Pem pem(String text) {
        return new Pem(Path.of("test.pem"), text);
    }

    static String block(String label, String content) {
        return "-----BEGIN " + label + "-----\n" + content + "\n-----END " + label + "-----\n";
    }
}
