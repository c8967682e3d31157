package io.etcdaws.released;

import static io.etcdaws.Samples.M0;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.time.MonotonicTime;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds values of a record from its declaration. Together they contain every constant of each enum and every record of each sealed
 * interface in it. Optional parts are present, and collections have one element.
 */
public final class Specimens {
    /** The value of every text. */
    public static final String TEXT = "any-text";

    private static final String URL = "http://10.0.0.1:2380";

    private static final Map<Class<?>, List<?>> LEAVES = Map.ofEntries(
            entry(String.class, List.of(TEXT)),
            entry(boolean.class, List.of(false, true)),
            entry(Boolean.class, List.of(false, true)),
            entry(int.class, List.of(1)),
            entry(Integer.class, List.of(1)),
            entry(long.class, List.of(1L)),
            entry(Long.class, List.of(1L)),
            entry(OptionalInt.class, List.of(OptionalInt.of(1))),
            entry(OptionalLong.class, List.of(OptionalLong.of(1))),
            entry(OptionalDouble.class, List.of(OptionalDouble.of(1))),
            entry(ShellCommand.class, List.of(EtcdAwsCommand.STATUS)),
            entry(RestoreRequest.class, List.of(RestoreRequest.LATEST)),
            entry(Instant.class, List.of(Instant.EPOCH)),
            entry(MonotonicTime.class, List.of(M0)),
            entry(Duration.class, List.of(Duration.ofSeconds(1))),
            // Some formats of the peers file cannot contain a space.
            entry(Path.class, List.of(Path.of("/any path"))),
            entry(HostAddress.class, List.of(HostAddress.parse("10.0.0.1"))),
            entry(InstanceId.class, List.of(new InstanceId("i-0000000a"))),
            entry(PeerUrl.class, List.of(PeerUrl.parse(URL))),
            entry(InitialCluster.Entry.class, List.of(new InitialCluster.Entry(TEXT, URL))));

    private static final Map<Type, Function<Object, Object>> CONTAINERS = Map.of(
            Optional.class,
            Optional::of,
            ReadResult.class,
            ReadResult.Known::new,
            List.class,
            element -> List.of(element),
            Set.class,
            element -> Set.of(element));

    private Specimens() {}

    public static <T> List<T> of(Class<T> type) {
        return variants(type).stream().map(type::cast).toList();
    }

    private static List<?> variants(Type type) {
        if (type instanceof ParameterizedType generic) {
            Function<Object, Object> container = CONTAINERS.get(generic.getRawType());
            return combine(
                    Stream.of(generic.getActualTypeArguments()),
                    parts -> container == null ? Map.of(parts[0], parts[1]) : container.apply(parts[0]));
        }
        Class<?> plain = (Class<?>) type;
        List<?> leaves = LEAVES.get(plain);
        if (leaves != null) {
            return leaves;
        }
        if (plain.isEnum()) {
            return List.of((Object[]) plain.getEnumConstants());
        }
        if (plain.isSealed()) {
            return Stream.of(plain.getPermittedSubclasses())
                    .flatMap(subtype -> variants(subtype).stream())
                    .toList();
        }
        if (!plain.isRecord()) {
            throw new AssertionError("cannot build a " + plain.getName() + ". Add a value to Specimens.LEAVES");
        }
        return records(plain);
    }

    private static List<?> records(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        Class<?>[] parameters =
                components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
        Constructor<?> constructor = assertDoesNotThrow(() -> type.getDeclaredConstructor(parameters));
        constructor.setAccessible(true);
        return combine(
                components.stream().map(RecordComponent::getGenericType),
                parts -> assertDoesNotThrow(() -> constructor.newInstance(parts)));
    }

    /** Uses each variant of each part at least once, but not every combination. */
    private static List<?> combine(Stream<Type> types, Function<Object[], Object> build) {
        List<List<?>> parts = types.<List<?>>map(Specimens::variants).toList();
        int count = parts.stream().mapToInt(List::size).max().orElse(1);
        return IntStream.range(0, count)
                .mapToObj(i -> build.apply(
                        parts.stream().map(part -> part.get(i % part.size())).toArray()))
                .toList();
    }
}
