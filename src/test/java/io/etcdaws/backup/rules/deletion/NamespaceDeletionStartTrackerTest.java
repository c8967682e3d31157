package io.etcdaws.backup.rules.deletion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.namespace.KubernetesObject.Life;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceDeletionStartTrackerTest {
    private static final NamespaceKeys SHOP = new NamespaceKeys("shop");

    /**
     * Each word is a revision, from 1 on, and takes three seconds. The namespace's own first step follows. The first character says what
     * happens to an object: - deleted, + created, = changed, ! marked. A dot is a pause of a minute. Only the pod "made" has a controller.
     */
    private static NamespaceDeletionStart beginning(String history) {
        NamespaceDeletionStartTracker steps = new NamespaceDeletionStartTracker();
        long revision = 0;
        Instant now = Instant.EPOCH;
        for (String word : history.split(" ", -1)) {
            char kind = word.charAt(0);
            now = now.plusSeconds(kind == '.' ? 60 : 3);
            ChangeTimestamp timestamp = new ChangeTimestamp(++revision, Optional.of(now));
            if (kind != '.') {
                String[] parts =
                        (word.contains("/") ? word.substring(1) : "configmaps/" + word.substring(1)).split("/", 2);
                KubernetesObjectKey key = parts[0].equals(KubernetesObjectKey.NAMESPACES)
                        ? SHOP.own()
                        : new KubernetesObjectKey(parts[0], "shop", parts[1]);
                List<KubernetesObject.Owner> owners = key.name().equals("made")
                        ? List.of(new KubernetesObject.Owner("ReplicaSet", "set", "set", true))
                        : List.of();
                KubernetesObject object = new KubernetesObject(
                        key, revision, "uid", kind == '!' ? Life.MARKED : Life.ACTIVE, owners, List.of());
                steps.add(new KubernetesObjectChange(
                        timestamp, key, Optional.of(object).filter(_ -> kind != '-'), kind == '+'));
            }
        }
        return steps.before(new ChangeTimestamp(revision + 1, Optional.of(now.plusSeconds(3))));
    }

    @ParameterizedTest
    @CsvSource({
        "-a -deployments/web, 1",
        "-a -b -c -d -e -f, 1",
        "-old . -a -b, 3",
        "-old ., 3",
        "!claim . -claim, 1",
        "!claim . . . -claim, 5",
        "!pods/bare -pods/bare, 1",
        // Any step may follow late while an earlier one waits for its finalizer.
        "!db -a . -secrets/x -db, 1",
        "!db -a . !claim -claim -db, 1",
        "!db -a ., 1",
        "!db -db . -a, 4",
        "!stuck . . . -old . -a, 7",
        // No undo brings these back.
        "!pods/made -pods/made -events/a -endpointslices/a, 5",
        // Controllers react to the first step.
        "-a +pods/made =b -c, 1",
        "-a +a -b, 1",
        // An earlier revision would lack the new object, or have another namespace.
        "-a +new -b, 3",
        "-a -namespaces/shop +namespaces/shop, 4",
        "-lock +lock -lock +lock -lock +lock -lock, 5"
    })
    void aDeletionBeginsWithItsFirstStep(String history, long expected) {
        assertEquals(expected, beginning(history).first().revision());
    }

    @Test
    void aRevisionBetweenTheStepsGetsAWarningWithTheEarlierOne() {
        NamespaceDeletionStart start = beginning("=a -a -deployments/web -b");
        assertEquals(List.of(), start.warnings(SHOP, 1));
        assertEquals(
                List.of(
                        "these objects were deleted just before the namespace, and revision 3 lacks them: configmaps/a,"
                                + " deployments/web. To see the plan that brings them back, too, run:\n  etcd-aws undo --namespace shop --revision 1 --dry-run"),
                start.warnings(SHOP, 3));
    }

    @ParameterizedTest
    @CsvSource({
        "-a +new -b +newer -c, a b c",
        "!db -a +new . -b -db, a b db",
        "-old +new . -a +newer -b, a b",
        "!stuck . -a . +new . -b, b"
    })
    void aCreationErasesNoEarlierStepFromTheWarning(String history, String expected) {
        assertEquals(
                expected,
                beginning(history).deleted().keySet().stream()
                        .map(KubernetesObjectKey::name)
                        .sorted()
                        .collect(Collectors.joining(" ")));
    }

    @Test
    void forgetsTheOldestStepsIfThereAreTooMany() {
        NamespaceDeletionStart start = beginning(IntStream.range(0, 6_000)
                .mapToObj(it -> "+" + it + " -" + it)
                .collect(Collectors.joining(" ", "", " +new")));

        assertTrue(start.deleted().containsKey(new KubernetesObjectKey("configmaps", "shop", "5999")));
        assertFalse(start.deleted().containsKey(new KubernetesObjectKey("configmaps", "shop", "0")));
    }

    @Test
    void namesWhatNoSingleRevisionHas() {
        List<String> warnings = beginning("-a +new -b =c").warnings(SHOP, 2);
        assertEquals(
                List.of(true, true),
                List.of(
                        warnings.get(0).contains("lacks them: configmaps/a."),
                        warnings.get(1).endsWith("that write: configmaps/c.")),
                warnings::toString);
    }
}
