package io.etcdaws.model.aws;

import io.etcdaws.model.etcd.Address;

/** The instance on which etcd-aws runs, with the address of its etcd and its availability zone. */
public record Node(InstanceId id, Address address, String region, String zone) {}
