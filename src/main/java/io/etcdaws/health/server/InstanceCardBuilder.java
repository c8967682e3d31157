package io.etcdaws.health.server;

import io.etcdaws.health.page.InstanceCard;
import io.etcdaws.health.page.InstanceCard.Move;
import io.etcdaws.health.page.Severity;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DuplicateEtcdIds;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Builds the cards of the instances and members in an observation, for the page and {@code status}. */
public record InstanceCardBuilder(
        Observation seen,
        OptionalLong quota,
        Function<HostAddress, Optional<Instant>> expiry,
        Optional<ClusterView> cluster) {
    static final String LEADER = "leader";
    static final String NO_MEMBER = "not a member";

    /**
     * One card for each instance, and for each member without one.
     *
     * @param quota how large etcd's databases may become, in bytes
     * @param expiry when the certificate of the etcd at an address expires
     */
    public static List<InstanceCard> of(
            Observation seen, OptionalLong quota, Function<HostAddress, Optional<Instant>> expiry) {
        InstanceCardBuilder cards = new InstanceCardBuilder(
                seen, quota, expiry, ObservedCluster.in(seen).map(ObservedCluster::view));
        Stream<InstanceCard> strays = cards.members()
                .filter(member -> seen.instanceOf(member).isEmpty())
                .map(cards::createWithoutInstance);
        return Stream.concat(seen.group().instances().stream().map(cards::card), strays)
                .toList();
    }

    private Stream<Member> members() {
        return cluster.stream().flatMap(view -> view.members().stream());
    }

    private InstanceCard card(Instance instance) {
        Optional<Member> member = members()
                .filter(it -> seen.instanceOf(it).filter(instance::equals).isPresent())
                .findFirst();
        Optional<PeerState> state = instance.address().map(seen.peers()::get);
        String lifecycle = instance.lifecycle().map(LifecycleState::apiName).orElse("");
        Optional<InstanceId> twin = DuplicateEtcdIds.in(seen).stream()
                .flatMap(it -> it.twinOf(instance.id()).stream())
                .findFirst();
        return new InstanceCard(
                instance.id().value(),
                instance.id().value(),
                instance.zone(),
                member.map(this::role).orElse(NO_MEMBER),
                twin.map(other -> "split from " + other)
                        .or(() -> state.map(this::summary))
                        .orElse("not reached yet"),
                twin.isPresent() ? Severity.BAD : severity(member, state),
                ObservationText.states(instance),
                Move.of(lifecycle),
                facts(instance.address(), member, state));
    }

    private String summary(PeerState state) {
        return seen.isJoining(state) ? "joins the cluster" : state.summary();
    }

    private InstanceCard createWithoutInstance(Member member) {
        PeerState state = cluster.orElseThrow().stateOf(member);
        return new InstanceCard(
                member.id().toString(),
                member.toString(),
                "",
                role(member),
                summary(state),
                severity(Optional.of(member), Optional.of(state)),
                "",
                Move.LEAVING,
                facts(Optional.empty(), Optional.of(member), Optional.of(state)));
    }

    private String role(Member member) {
        if (cluster.orElseThrow().leads(member)) {
            return LEADER;
        }
        return member.voter() ? "voter" : "learner";
    }

    /** How far a learner is behind. */
    private Optional<String> progress(Member learner) {
        if (!learner.started()) {
            return Optional.of("not started");
        }
        Stream<Member> leader = members().filter(cluster.orElseThrow()::leads);
        long behind = leader.mapToLong(this::index).sum() - index(learner);
        return index(learner) > 0 && behind > 0
                ? Optional.of(String.format("%,d entries behind", behind))
                : Optional.empty();
    }

    private long index(Member member) {
        return cluster.orElseThrow().stateOf(member) instanceof Serving serving
                ? serving.position().index()
                : 0;
    }

    private static Severity severity(Optional<Member> member, Optional<PeerState> state) {
        if (member.filter(Member::voter).isEmpty()) {
            return Severity.BUSY;
        }
        if (state.isPresent() && state.get() instanceof Serving serving) {
            return serving.healthy() ? Severity.GOOD : Severity.BUSY;
        }
        return Severity.BAD;
    }

    private Map<String, String> facts(
            Optional<HostAddress> address, Optional<Member> member, Optional<PeerState> state) {
        Map<String, String> facts = new LinkedHashMap<>();
        member.filter(Member::learner).flatMap(this::progress).ifPresent(it -> facts.put("Progress", it));
        member.map(Member::name).filter(InstanceId::isCustomName).ifPresent(it -> facts.put("Member", it));
        address.ifPresent(it -> facts.put("Address", it.host()));
        if (state.isPresent() && state.get() instanceof Serving serving) {
            facts.put("etcd", serving.versions().server());
            long size = serving.database().size();
            if (size > 0) {
                facts.put("Database", InstanceCard.size(size, quota));
            }
        }
        address.flatMap(expiry)
                .ifPresent(at -> facts.put(
                        "Certificate", "until " + at.atZone(ZoneOffset.UTC).toLocalDate()));
        return facts;
    }
}
