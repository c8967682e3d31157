package io.etcdaws.platform.etcd.credentials;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.fuzz.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/** A PEM file gives certificates and a key, or a refusal that names the file. */
public final class PemTarget implements FuzzTarget {
    /** Not {@link PemFixtures}, whose random keys would make each run different. */
    private static final String CERTIFICATE = """
            MIIBhDCCASqgAwIBAgIUNjfRpmmlWtcb1+UGbYfToP7crzwwCgYIKoZIzj0EAwIw
            DzENMAsGA1UEAwwEc2VlZDAeFw0yNjEyMjYxMDMyMzRaFw0yNzAxMjUxMDMyMzRa
            MA8xDTALBgNVBAMMBHNlZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATrUMzu
            7tr/pVWXrJZ5GvOtHnh7BacBpTTzWoEAeVPPNr1dk7ZGCHqighym0kpJndx9T/8C
            b8Baeoe/PLZGPugPo2QwYjAdBgNVHQ4EFgQUQkb6qYhMdUzF2KYqFLZvGZrwoBIw
            HwYDVR0jBBgwFoAUQkb6qYhMdUzF2KYqFLZvGZrwoBIwDwYDVR0TAQH/BAUwAwEB
            /zAPBgNVHREECDAGhwR/AAABMAoGCCqGSM49BAMCA0gAMEUCIAjFa+4vDqGzCw4t
            yWx5IBs84hm1b6BJBo69e2exw+ekAiEA8IHYa7rP2ioC68Ou+QYWdcDkPcTFQUO+
            xoM3XKZwzBQ=
            """;

    /** SEC1 with the secret 0x0101..., which is no real key. */
    private static final byte[] KEY =
            HexFormat.of().parseHex("30310201010420" + "01".repeat(32) + "a00a06082a8648ce3d030107");

    @Override
    public List<byte[]> seeds() {
        byte[] certificate = Base64.getMimeDecoder().decode(CERTIFICATE);
        String file = block("CERTIFICATE", certificate) + "comment\n" + block("EC PRIVATE KEY", KEY);
        byte[] pkcs8 = HexFormat.of().parseHex("302e020100300506032b657004220420" + "01".repeat(32));
        byte[] pkcs1 = HexFormat.of().parseHex("301d02010002020ca102011102020ac102013d020135020135020131020126");
        return List.of(file.getBytes(StandardCharsets.UTF_8), certificate, KEY, pkcs8, pkcs1);
    }

    /** Also as the content of a block, because a fuzzer seldom changes base64 into other valid base64. */
    @Override
    public void check(byte[] input) {
        check(new String(input, StandardCharsets.UTF_8));
        for (String label : List.of("CERTIFICATE", "PRIVATE KEY", "EC PRIVATE KEY", "RSA PRIVATE KEY")) {
            check(block(label, input));
        }
    }

    private static void check(String text) {
        Pem pem = new Pem(Path.of("test.pem"), text);
        try {
            assertFalse(pem.certificates().isEmpty());
        } catch (CredentialsException e) {
            assertNamesTheFile(e);
        }
        try {
            assertFalse(pem.privateKey().getAlgorithm().isEmpty());
        } catch (CredentialsException e) {
            assertNamesTheFile(e);
        }
    }

    private static void assertNamesTheFile(CredentialsException refusal) {
        assertTrue(
                String.valueOf(refusal.getMessage()).startsWith("the file test.pem contains "), refusal.getMessage());
    }

    private static String block(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
