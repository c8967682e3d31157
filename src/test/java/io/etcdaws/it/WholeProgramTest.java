package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests of the whole program. Each test has its own group. That of a {@link Capability} has {@link OrdinaryClients}. */
public abstract class WholeProgramTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    public Path directory = Path.of("unset");

    private final List<Runnable> cleanUps = new ArrayList<>();
    private boolean showsCapability;

    @BeforeEach
    void readTags(TestInfo test) {
        showsCapability = test.getTags().contains("capability");
    }

    /** A group of that many instances; the only one in its AWS. */
    public LabGroup groupOf(int desired) {
        return groupOf(desired, Etcd.CURRENT);
    }

    public LabGroup groupOf(int desired, Etcd version, String... etcdFlags) {
        LabGroup group = new LabGroup(desired, directory, version, etcdFlags);
        cleanUps.add(group::close);
        return showsCapability ? group.withOrdinaryClients() : group;
    }

    public LiveGroup live(LabGroup group) {
        return live(group, _ -> {});
    }

    public LiveGroup live(LabGroup group, Consumer<LabNode> setUp) {
        LiveGroup live = new LiveGroup(group, setUp);
        cleanUps.add(live::close);
        return live;
    }

    @AfterEach
    void cleanUp() {
        cleanUps.forEach(Runnable::run);
    }

    /** Checks a run's exit code and its message on standard error. */
    public static void assertEnds(int exitCode, String said, Result result) {
        assertEquals(exitCode, result.exitCode(), result::toString);
        assertTrue(result.stderr().contains(said), () -> "'" + said + "' was not said: " + result);
    }

    /** A token of root for an etcd that signs with HS256 and this key. */
    public static String token(String key) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String text = Stream.of("{\"alg\":\"HS256\",\"typ\":\"JWT\"}", "{\"username\":\"root\",\"revision\":1000000}")
                .map(part -> base64.encodeToString(part.getBytes(StandardCharsets.UTF_8)))
                .collect(Collectors.joining("."));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        return text + "." + base64.encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Switches authentication on, and lets the program on this node log in as root. */
    public void requireLogin(LabNode node) throws IOException {
        Stream.of("user add root:secret", "user grant-role root root", "auth enable")
                .forEach(command -> node.etcdctl(command.split(" ", -1)).succeeded());
        Path password = Files.writeString(directory.resolve("password"), "secret");
        node.with("ETCD_AWS_ETCD_USERNAME", "root").with("ETCD_AWS_ETCD_PASSWORD_FILE", password.toString());
    }
}
