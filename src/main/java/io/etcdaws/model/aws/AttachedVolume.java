package io.etcdaws.model.aws;

/**
 * An EBS volume of this instance.
 *
 * @param device its name in the instance's block device mapping
 * @param kept whether it outlives the instance
 */
public record AttachedVolume(String id, String device, boolean kept) {}
