package io.etcdaws.model;

/** The instance on which etcd-aws runs, with the address of its etcd and its availability zone. */
public record Node(InstanceId id, Address address, String region, String zone) {}
