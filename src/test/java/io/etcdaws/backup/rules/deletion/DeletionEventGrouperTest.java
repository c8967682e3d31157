package io.etcdaws.backup.rules.deletion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.namespace.KubernetesObject.Life;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeyPrefix;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletionEventGrouperTest {
    private static KeySelection prefix(String text) {
        return new KeySelection(Optional.empty(), List.of(KeyPrefix.parse(text)), List.of());
    }

    /**
     * Each word is a revision, from 2 on, and takes a second. Its first character says what happens to its keys: - deleted, + created, =
     * changed, ~ leased, ! marked, ? being emptied. A dot is a pause of a minute, and @ stands for the root of Kubernetes.
     */
    private static DeletionEventGrouper.Advice advice(String listed, boolean dated, String history) {
        DeletionEventGrouper grouper = new DeletionEventGrouper(prefix(listed));
        Map<Character, Life> lives = Map.of('~', Life.EXPIRING, '!', Life.MARKED, '?', Life.EMPTYING);
        long revision = 1;
        Instant now = Instant.EPOCH;
        for (String word : history.replace("@", "/registry/").split(" ", -1)) {
            char kind = word.charAt(0);
            revision++;
            now = now.plusSeconds(kind == '.' ? 60 : 1);
            for (String key : word.substring(1).split(",", -1)) {
                ChangeTimestamp timestamp =
                        new ChangeTimestamp(revision, Optional.of(now).filter(_ -> dated));
                if (kind == '-') {
                    grouper.deleted(timestamp, new EtcdKey(key));
                } else {
                    Life life = lives.getOrDefault(kind, Life.ACTIVE);
                    Optional<KubernetesObject> object = KubernetesObjectKey.of(new EtcdKey(key))
                            .map(it ->
                                    new KubernetesObject(it, timestamp.revision(), "uid", life, List.of(), List.of()));
                    grouper.written(timestamp, new EtcdKey(key), kind == '+', life == Life.EXPIRING, object);
                }
            }
        }
        return grouper.end().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "/ | -/a/1 =/b -/a/2 =/b -/a/3 | --prefix /a/ --revision 1",
                "/ | -/a/1 -/b/x1 -/b/x2 | --prefix /a/1 --prefix /b/x --revision 1",
                "/ | -/old . -/a/1 -/a/2 . -/later | --prefix /a/ --revision 3",
                "/ | -/a/1 -/a/2 -/a/3 . =/a/kept | --prefix /a/ --except /a/kept --revision 1",
                "/ | -/a/10 =/a/1 -/a/11 | --prefix /a/10 --prefix /a/11 --revision 1",
                "/ | -/a/1 +/lock -/lock =/a/2 -/a/2 | --prefix /a/ --revision 1",
                "/ | -/old =/a/1 -/a/1,/a/2 | --prefix /a/ --revision 3",
                "/ | ~/s/1,/s/2 -/s/1,/s/2 -@events/a/b -/a | /a --revision 4",
                "/*/cart/ | -/a/cart/1 -/a/name -/a/cart/2 | --prefix /a/cart/ --revision 1",
                "/ | !@pods/a/b !@pods/a/b . -@pods/a/b | /registry/pods/a/b --revision 1",
                "/ | -/x !@namespaces/a . -@pods/a/b ?@namespaces/a . -@namespaces/a | --namespace a --revision 2",
                "/registry/pods/ | !@namespaces/a -@pods/a/b | --namespace a --revision 1",
                "/ | -@configmaps/a/b -@deployments/a/c -@secrets/a/d !@namespaces/a -@namespaces/a | --namespace a --revision 1",
                "/registry/namespaces/ | -@secrets/b/c -@secrets/a/c !@namespaces/a -@namespaces/a | --namespace a --revision 2",
                "/ | -@secrets/a/b . !@namespaces/a -@namespaces/a | --namespace a --revision 3",
                "/ | ?@namespaces/a -@pods/a/b -@namespaces/a | --namespace a"
            })
    void suggestsTheRevisionBeforeTheBeginningAndOnlyTheKeysThatWereTouched(
            String listed, String history, String expected) {
        DeletionEventGrouper.Advice advice = advice(listed, true, history);
        assertEquals("etcd-aws undo " + expected, advice.command().line());
        assertTrue(advice.isExact());
    }

    @Test
    void withoutTimesItNeverSuggestsAnOutdatedValue() {
        assertEquals(
                "etcd-aws undo /a --revision 3",
                advice("/", false, "-/old =/a -/a").command().line());
    }

    @Test
    void saysSoIfPrefixesCannotNameTheKeys() {
        assertFalse(advice("/", true, "-/a -/abc =/ab").isExact());
    }

    @Test
    void countsMoreKeysThanItRemembers() {
        DeletionEventGrouper.Advice advice = advice(
                "/",
                true,
                IntStream.range(0, 120_000).mapToObj(it -> "-/a/" + it).collect(Collectors.joining(" ")));
        assertEquals(120_000, advice.deletion().count());
        assertEquals("etcd-aws undo --prefix /a/ --revision 1", advice.command().line());
        assertFalse(advice.isExact());
    }

    @Test
    void aCoverHasAllDeletedKeysAndNoOtherChangedOne() {
        Random random = new Random(1);
        int found = 0;
        for (int round = 0; round < 500; round++) {
            List<EtcdKey> keys = random.ints(0, 5000)
                    .distinct()
                    .limit(30)
                    .mapToObj(it -> new EtcdKey(Integer.toString(it, 4).replace('0', '/')))
                    .toList();
            List<EtcdKey> deleted = keys.subList(0, 1 + random.nextInt(29));
            Optional<KeySelection> cover = new DeletedKeyPrefixes(prefix("*"), deleted, keys).find();
            cover.ifPresent(it ->
                    assertEquals(deleted, keys.stream().filter(it::contains).toList()));
            found += cover.isPresent() ? 1 : 0;
        }
        assertTrue(found > 400, "only " + found);
    }
}
