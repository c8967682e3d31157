package io.etcdaws.membership.rules.settings;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The members whose quota is smaller than that of another member. The smallest quota stops the writes of the whole cluster. */
public record SmallerQuota(ClusterView view, List<Member> members, long largest) {
    /** Returns empty if all members that report their quota have the same one. */
    public static Optional<SmallerQuota> in(ClusterView view) {
        long largest = view.members().stream()
                .mapToLong(it -> view.databaseOf(it).quota())
                .max()
                .orElse(0);
        List<Member> smaller = view.members().stream()
                .filter(it ->
                        view.databaseOf(it).quota() > 0 && view.databaseOf(it).quota() < largest)
                .sorted(Comparator.comparing(Member::name))
                .toList();
        return smaller.isEmpty() ? Optional.empty() : Optional.of(new SmallerQuota(view, smaller, largest));
    }

    /** Returns whether a database is full or nearly full, and the largest quota would end that. */
    public boolean explainsShortage() {
        return members.stream().map(view::databaseOf).anyMatch(it -> it.size() > DatabaseStatus.SHORT * it.quota())
                && view.members().stream()
                        .map(view::databaseOf)
                        .allMatch(it -> it.size() <= DatabaseStatus.SHORT * largest);
    }

    /** It has no size of a database, so that its text stays the same. */
    public Problem problem() {
        String quotas = members.stream()
                .map(it -> it + " has a quota of "
                        + ObservationText.size(view.databaseOf(it).quota()))
                .collect(Collectors.joining(", "));
        List<InstanceId> nodes = members.stream()
                .flatMap(it -> InstanceId.fromName(it.name()).stream())
                .toList();
        Fix raise = Fix.on(
                        nodes,
                        "give etcd the larger quota there, and in the launch template. If etcd has its quota from a flag or a configuration file, change it in that place. If setup has given it, change it as root",
                        EtcdAwsCommand.setQuota(largest))
                .then(Fix.on(nodes, "then restart etcd there, on one node at a time", ExternalCommand.RESTART_ETCD));
        return new Problem(
                quotas + ", while another member has " + ObservationText.size(largest),
                view.noSpace()
                        ? raise.then("if etcd still refuses writes, end its alarm", ExternalCommand.DISARM_ALARMS)
                        : raise);
    }
}
