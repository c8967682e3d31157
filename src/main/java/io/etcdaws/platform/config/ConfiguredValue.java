package io.etcdaws.platform.config;

/** A configured value, with its key under {@code etcd-aws}. Messages show the origin, where it was set. */
record ConfiguredValue(String key, String value, String origin) {}
