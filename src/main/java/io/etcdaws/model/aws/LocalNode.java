package io.etcdaws.model.aws;

import io.etcdaws.model.etcd.HostAddress;

/** The instance on which etcd-aws runs, with the address of its etcd and its availability zone. */
public record LocalNode(InstanceId id, HostAddress address, String region, String zone) {}
