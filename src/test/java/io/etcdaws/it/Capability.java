package io.etcdaws.it;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks the tests that show each capability once. They run at every commit, and the others only with {@code scripts/test
 * --all}. They must work without root, and with any supported etcd as {@link Tools.Etcd#CURRENT}.
 */
@Tag("capability")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Capability {}
