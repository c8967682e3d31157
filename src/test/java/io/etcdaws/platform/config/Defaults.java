package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The builder of the tests. It begins with the settings of {@code application.conf}, or with any record. A test names only what it changes, so a
 * new component does not affect it.
 */
public final class Defaults<R extends Record> {
    /** The small worlds build millions of records. */
    private static final Map<Class<?>, Shape> SHAPES = new ConcurrentHashMap<>();

    /** An empty command line. */
    public static final CommandLineOverrides PERIODIC_MODE = withFile(Optional.empty());

    private static final Settings ALL = Settings.load(PERIODIC_MODE, Map.of());

    public static final Defaults<AwsSettings> AWS = of(ALL.aws());
    public static final Defaults<EtcdSettings> ETCD = of(ALL.etcd());
    public static final Defaults<PeersFileSettings> PEERS_FILE = of(ALL.local().peersFile());
    public static final Defaults<ReconcileSettings> RECONCILE = of(ALL.reconcile());
    public static final Defaults<DecisionPolicy> POLICY = of(ALL.policy());
    public static final Defaults<DecisionPolicy.Periodic> PERIODIC =
            of(ALL.policy().periodic().orElseThrow());

    private record Shape(Constructor<?> constructor, List<String> names, List<Method> accessors) {
        static Shape of(Class<?> record) {
            List<RecordComponent> parts = List.of(record.getRecordComponents());
            Class<?>[] types = parts.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
            return new Shape(
                    assertDoesNotThrow(() -> record.getConstructor(types)),
                    parts.stream().map(RecordComponent::getName).toList(),
                    parts.stream().map(RecordComponent::getAccessor).toList());
        }
    }

    private final Shape shape;
    private final Object[] values;

    private Defaults(Shape shape, Object[] values) {
        this.shape = shape;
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
        Shape shape = SHAPES.computeIfAbsent(settings.getClass(), Shape::of);
        Object[] values = shape.accessors().stream()
                .map(accessor -> assertDoesNotThrow(() -> accessor.invoke(settings)))
                .toArray();
        return new Defaults<>(shape, values);
    }

    /** The path names a component, or a component of a part, as in {@code membership.removeAfter}. */
    public Defaults<R> with(String path, Object value) {
        String[] steps = path.split("[.]", 2);
        int at = shape.names().indexOf(steps[0]);
        assertTrue(at >= 0, () -> steps[0] + " is not one of " + shape.names());
        Object[] changed = values.clone();
        changed[at] = steps.length == 1
                ? value
                : of((Record) values[at]).with(steps[1], value).build();
        return new Defaults<>(shape, changed);
    }

    @SuppressWarnings("unchecked") // The constructor is that of R.
    public R build() {
        return (R) assertDoesNotThrow(() -> shape.constructor().newInstance(values));
    }
}
