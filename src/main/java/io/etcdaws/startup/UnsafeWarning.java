package io.etcdaws.startup;

import java.lang.reflect.Field;

/**
 * Java warns at the first use of the memory methods of {@code sun.misc.Unsafe}, which Pekko 1 calls. An operator can do
 * nothing about that, and a jar cannot give its own Java the option that allows them.
 *
 * <p>Pekko 2 no longer calls them. With that release, delete this class and the launcher's option.
 */
final class UnsafeWarning {
    private UnsafeWarning() {}

    /** Tells Java that it has warned already. The package {@code sun.misc} is open for reflection. */
    static void suppress() {
        try {
            Field warned = Class.forName("sun.misc.Unsafe").getDeclaredField("memoryAccessWarned");
            warned.setAccessible(true);
            warned.setBoolean(null, true);
        } catch (ReflectiveOperationException _) {
            // A later Java may lack the field. Its warning must not keep etcd from starting.
        }
    }
}
