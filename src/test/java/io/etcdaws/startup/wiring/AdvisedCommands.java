package io.etcdaws.startup.wiring;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeyPrefix;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.ServiceCommand;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Finds all commands that a message can advise: those of the two catalogs, and each record with all combinations of sample values. */
final class AdvisedCommands {
    private static final Map<Type, List<?>> SAMPLES = Map.of(
            boolean.class,
            List.of(false, true),
            int.class,
            List.of(3),
            long.class,
            List.of(56L),
            Instant.class,
            List.of(Instant.parse("2026-01-01T12:00:00Z"), Instant.parse("2026-01-01T12:00:00.125Z")),
            InstanceId.class,
            List.of(new InstanceId("i-0123456789abcdef0")),
            MemberId.class,
            List.of(new MemberId(-2)),
            ClusterId.class,
            List.of(new ClusterId(-1)),
            KeySet.class,
            List.of(
                    NamespaceKeys.parse("shop"),
                    new KeySelection(
                            Optional.of(EtcdKey.parse("-it's a $key")),
                            List.of(KeyPrefix.parse("/a/*/")),
                            List.of(KeyPrefix.parse("/a/b/")))),
            Long.class,
            List.of(56L),
            PointInTime.class,
            List.of(
                    PointInTime.LATEST,
                    PointInTime.at(Instant.parse("2026-01-01T12:00:00.125Z")),
                    PointInTime.atRevision(56),
                    PointInTime.atRevision(56, new ClusterId(-1))));

    /** By the name of the method that takes the text. */
    private static final Map<String, List<String>> TEXTS = Map.of(
            "listSnapshotsFrom",
            List.of("s3://bucket/etcd/production", "file:///mnt/backup"),
            "Place.text",
            List.of("s3://bucket/etcd/it's"),
            "installEtcd",
            List.of("3.6.18"),
            "historyOfNamespace",
            List.of("shop"),
            "iamPolicyForSnapshots",
            List.of("bucket"));

    private static final List<String> ANY_TEXT = List.of("name", "/it's a $name");

    /** They only hold the words of commands that are found elsewhere. */
    private static final Set<String> WITHOUT_OWN_WORDS = Set.of("PlainShellCommand", "RemoteLine", "Script");

    private AdvisedCommands() {}

    static List<ShellCommand> all() {
        Stream<Class<?>> records = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.etcdaws").stream()
                        .filter(it -> it.isAssignableTo(ShellCommand.class) && !it.isInterface())
                        .filter(it -> !WITHOUT_OWN_WORDS.contains(it.getSimpleName()))
                        .map(JavaClass::reflect);
        return Stream.concat(
                        Stream.of(EtcdAwsCommand.class, ExternalCommand.class).flatMap(it -> listedIn(it).stream()),
                        records.flatMap(it -> samples(it, "").stream()))
                .map(ShellCommand.class::cast)
                .toList();
    }

    private static List<Object> listedIn(Class<?> catalog) {
        List<Object> found = new ArrayList<>();
        try {
            for (Field field : catalog.getFields()) {
                Object listed = field.get(null);
                found.add(listed instanceof ServiceCommand service ? service.here() : listed);
            }
            for (Method method : catalog.getDeclaredMethods()) {
                if (Modifier.isPublic(method.getModifiers())
                        && !List.of(method.getParameterTypes()).contains(ShellCommand.class)) {
                    for (List<Object> values : combinations(method.getGenericParameterTypes(), _ -> method.getName())) {
                        found.add(method.invoke(null, values.toArray()));
                    }
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return found.stream().filter(ShellCommand.class::isInstance).toList();
    }

    private static List<?> samples(Type type, String name) {
        if (SAMPLES.containsKey(type)) {
            return SAMPLES.get(type);
        }
        if (type == SnapshotId.class) {
            return List.of(new SnapshotId(new ClusterId(0xc1), Instant.EPOCH));
        }
        if (type == String.class) {
            return TEXTS.getOrDefault(name, ANY_TEXT);
        }
        if (type instanceof ParameterizedType generic) {
            List<?> elements = samples(generic.getActualTypeArguments()[0], name);
            if (generic.getRawType() == Set.class) {
                return subsetsOf(elements);
            }
            return generic.getRawType() == Optional.class
                    ? Stream.concat(
                                    Stream.of(Optional.empty()),
                                    elements.stream().map(Optional::of))
                            .toList()
                    : List.of(List.of(), elements);
        }
        Class<?> known = (Class<?>) type;
        if (known.isEnum()) {
            return List.of(known.getEnumConstants());
        }
        if (known.isSealed()) {
            return Stream.of(known.getPermittedSubclasses())
                    .flatMap(it -> samples(it, name).stream())
                    .toList();
        }
        if (!known.isRecord()) {
            throw new IllegalStateException("add samples of " + known + " to AdvisedCommands");
        }
        return instancesOf(known);
    }

    private static List<Set<Object>> subsetsOf(List<?> elements) {
        List<Set<Object>> subsets = new ArrayList<>(List.of(Set.of()));
        for (Object element : elements) {
            List.copyOf(subsets)
                    .forEach(it -> subsets.add(Set.copyOf(
                            Stream.concat(it.stream(), Stream.of(element)).toList())));
        }
        return subsets;
    }

    /** Leaves out what the constructor refuses, but not all of it. */
    private static List<Object> instancesOf(Class<?> record) {
        RecordComponent[] parts = record.getRecordComponents();
        Type[] types = Stream.of(parts).map(RecordComponent::getGenericType).toArray(Type[]::new);
        List<Object> found = new ArrayList<>();
        for (List<Object> values : combinations(types, at -> record.getSimpleName() + "." + parts[at].getName())) {
            try {
                Constructor<?> constructor = record.getDeclaredConstructor(
                        Stream.of(parts).map(RecordComponent::getType).toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                found.add(constructor.newInstance(values.toArray()));
            } catch (ReflectiveOperationException e) {
                if (!(e instanceof InvocationTargetException && e.getCause() instanceof IllegalArgumentException)) {
                    throw new IllegalStateException(e);
                }
            }
        }
        if (found.isEmpty()) {
            throw new IllegalStateException("add samples that " + record + " accepts to AdvisedCommands");
        }
        return found;
    }

    private static List<List<Object>> combinations(Type[] types, IntFunction<String> names) {
        List<List<Object>> all = List.of(List.of());
        for (int at = 0; at < types.length; at++) {
            List<?> values = samples(types[at], names.apply(at));
            all = all.stream()
                    .flatMap(start -> values.stream()
                            .map(value -> Stream.<Object>concat(start.stream(), Stream.of(value))
                                    .toList()))
                    .toList();
        }
        return all;
    }
}
