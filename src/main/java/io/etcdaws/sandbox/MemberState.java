package io.etcdaws.sandbox;

import io.etcdaws.sandbox.aws.EmulatedInstance;

/**
 * A member in etcd's list.
 *
 * @param id hexadecimal
 * @param name the instance id; empty before the first start
 * @param address the host of its peer URL
 */
record MemberState(String id, String name, String address, boolean learner, boolean leader) {
    String role() {
        return leader ? "leader" : learner ? "learner" : name.isEmpty() ? "added" : "voter";
    }

    String nameOrAddress() {
        return name.isEmpty() ? address : name;
    }

    /** As the page names its node, even if the instance is gone. */
    String nodeName() {
        return EmulatedInstance.withNodeNames(nameOrAddress());
    }

    boolean runsOn(EmulatedInstance instance) {
        return name.isEmpty() ? address.equals(instance.address()) : name.equals(instance.id());
    }

    boolean isVoter() {
        return !learner && !name.isEmpty();
    }
}
