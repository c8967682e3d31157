package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A short guided script. */
enum GuidedScript {
    REPLACE("Replace a node", """
            say the group replaces the leader's instance: a new instance joins, and then the old member leaves
            terminate leader
            wait converged 5m
            say the new instance has a vote, and clients kept writing"""),
    ZONE("Lose a zone", """
            say all instances in one availability zone are lost at once: the others go on, and new instances take over
            lose us-east-1a
            wait converged 5m
            say the members of the lost instances are removed, and the new ones have a vote"""),
    POWER("Power cut", """
            say all nodes lose power at the same moment: no quorum is left, but the disks are intact
            kill all
            wait 2s
            wait converged 5m
            say each node has started with its own data, and the cluster is back without help"""),
    DAMAGE("Damage a disk", """
            say the disk of a follower returns zeros: its etcd fails at every start, but the instance looks healthy to EC2
            damage follower
            wait 2s
            wait converged 5m
            say the node has proven the damage, set its data aside and joined again, and clients kept writing"""),
    RESTORE("Lose everything and restore", """
            say first a client writes a key, and the leader begins to save a snapshot
            etcdctl put greeting hello
            backup leader
            say the snapshot is saved. Now all instances are lost with their disks
            lose all
            say new instances start, but they wait: no rule forms a new cluster where one was lost
            wait 20s
            say one command restores the snapshot on one node, and the others join it
            restore newest
            wait converged 5m
            etcdctl get greeting
            say the data is back"""),
    UNDO("Delete by mistake, and undo", """
            say an application keeps its data below shop/
            etcdctl put shop/apples 12
            etcdctl put shop/pears 7
            etcdctl put shop/plums 30
            wait 6s
            say somebody wants to delete one key, and deletes them all
            etcdctl del --prefix shop/
            wait 6s
            say the history shows the moment before the mistake
            history shop/
            say undo puts these keys back while the cluster serves, and touches no other key
            undo shop/
            etcdctl get --prefix shop/
            say the keys are back""");

    private final String title;
    private final String script;

    GuidedScript(String title, String script) {
        this.title = title;
        this.script = script;
    }

    String title() {
        return title;
    }

    List<SandboxAction> commands() {
        return SandboxAction.parseScript(script.lines().toList());
    }

    /** The name in commands. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    static GuidedScript named(String name) {
        List<String> names = Stream.of(values()).map(GuidedScript::toString).toList();
        require(names.contains(name), "the stories are " + String.join(", ", names));
        return values()[names.indexOf(name)];
    }
}
