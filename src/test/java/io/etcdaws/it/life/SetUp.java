package io.etcdaws.it.life;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** One way to combine the choices of the manual: a line of {@code set-ups.txt}. */
record SetUp(Login login, Tls tls, Version etcd, Addresses addresses, Disks disks, Store store) {
    enum Login {
        NONE,
        PASSWORD,
        /** Those that {@code setup --tls-authority} generates. */
        CERTIFICATES
    }

    enum Tls {
        NONE,
        ONE_AUTHORITY,
        /** Peers trust another authority than the client port. */
        PEER_AUTHORITY
    }

    enum Version {
        V3_5,
        V3_6,
        V3_7
    }

    enum Addresses {
        /** With the default ports. */
        IPV4,
        /** With other ports. */
        IPV6
    }

    enum Disks {
        DEFAULT,
        WAL_DIR
    }

    enum Store {
        DIRECTORY,
        S3
    }

    static List<SetUp> all() {
        return assertDoesNotThrow(() -> Files.readAllLines(Path.of("src/test/resources/set-ups.txt"))).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(SetUp::parse)
                .toList();
    }

    private static SetUp parse(String line) {
        String[] words = line.toUpperCase(Locale.ROOT).replaceAll("[-.]", "_").split(" +", -1);
        return new SetUp(
                Login.valueOf(words[0]),
                Tls.valueOf(words[1]),
                Version.valueOf("V" + words[2]),
                Addresses.valueOf(words[3]),
                Disks.valueOf(words[4]),
                Store.valueOf(words[5]));
    }

    List<Enum<?>> values() {
        return List.of(login, tls, etcd, addresses, disks, store);
    }

    /** Whether the manual offers two values together. The generated certificates always have separate signers for peers and clients. */
    static boolean allows(Enum<?> first, Enum<?> second) {
        return !(first.equals(Login.CERTIFICATES) && second instanceof Tls tls && tls != Tls.PEER_AUTHORITY);
    }
}
