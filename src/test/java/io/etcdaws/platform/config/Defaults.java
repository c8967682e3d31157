package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Settings for tests, from {@code application.conf}. A test names only what it changes, so a new key does not affect it. */
public final class Defaults<R extends Record> {
    /** An empty command line. */
    public static final CommandLineOverrides PERIODIC_MODE = withFile(Optional.empty());

    private static final Settings ALL = Settings.load(PERIODIC_MODE, Map.of());

    public static final Defaults<AwsSettings> AWS = of(ALL.aws());
    public static final Defaults<EtcdSettings> ETCD = of(ALL.etcd());
    public static final Defaults<PeersFileSettings> PEERS_FILE = of(ALL.peersFile());
    public static final Defaults<ReconcileSettings> RECONCILE = of(ALL.reconcile());
    public static final Defaults<DecisionPolicy> POLICY = of(ALL.policy());
    public static final Defaults<DecisionPolicy.Periodic> PERIODIC =
            of(ALL.policy().periodic().orElseThrow());

    private final Constructor<?> constructor;
    private final List<String> names;
    private final Object[] values;

    private Defaults(Constructor<?> constructor, List<String> names, Object[] values) {
        this.constructor = constructor;
        this.names = names;
        this.values = values;
    }

    static CommandLineOverrides withFile(Optional<Path> file) {
        return new CommandLineOverrides(
                ReconcileSettings.Mode.PERIODIC,
                true,
                file,
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty());
    }

    public static <R extends Record> Defaults<R> of(R settings) {
        List<RecordComponent> parts = List.of(settings.getClass().getRecordComponents());
        List<String> names = parts.stream().map(RecordComponent::getName).toList();
        Object[] values = parts.stream()
                .map(part -> assertDoesNotThrow(() -> part.getAccessor().invoke(settings)))
                .toArray();
        return new Defaults<>(settings.getClass().getConstructors()[0], names, values);
    }

    public Defaults<R> with(String name, Object value) {
        assertTrue(names.contains(name), () -> name + " is not one of " + names);
        Object[] changed = values.clone();
        changed[names.indexOf(name)] = value;
        return new Defaults<>(constructor, names, changed);
    }

    @SuppressWarnings("unchecked") // The constructor is that of R.
    public R build() {
        return (R) assertDoesNotThrow(() -> constructor.newInstance(values));
    }
}
