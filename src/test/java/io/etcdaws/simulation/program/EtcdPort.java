package io.etcdaws.simulation.program;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdClient.Lock;
import io.etcdaws.platform.etcd.EtcdClient.LockAttempt;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.etcd.EtcdApi;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Connects one copy of the program to etcd. The network may be partitioned, lossy or slow. */
class EtcdPort implements EtcdClient {
    private static final PeerState SILENT = new PeerState.Silent("no answer");
    private static final PeerState HANGING = new PeerState.Silent("no answer", false, true);

    final Simulation world;
    final Program program;

    /** Whether a membership change is in progress. */
    private boolean changing;

    EtcdPort(Simulation world, Program program) {
        this.world = world;
        this.program = program;
    }

    @Override
    public CompletionStage<PeerState> probe(EtcdEndpoint peer, Duration deadline) {
        CompletableFuture<PeerState> answer = new CompletableFuture<>();
        program.countCall();
        if (changing) {
            program.countCallOfChange();
        }
        long patience = deadline.toMillis() - 100;
        long there = world.calls.etcdLatency();
        long back = world.calls.etcdLatency();
        if (world.calls.losesMessage() || there + back >= patience) {
            program.missed();
            program.deliverAfter(patience, () -> answer.complete(SILENT));
        } else {
            HostAddress to = world.resolve(peer.address());
            world.time.after(there, () -> arrive(to, answer, back, patience - there));
        }
        return answer;
    }

    /** A status says nothing about the quorum or the member list. */
    @Override
    public CompletionStage<PeerState> recheck(EtcdEndpoint peer, PeerState.Serving before, Duration deadline) {
        world.coverage.rechecks.increment();
        return probe(peer, deadline)
                .thenApply(state -> state instanceof PeerState.Serving now
                                && now.self().equals(before.self())
                                && now.leader().equals(before.leader())
                        ? before.at(now.position().index(), now.database())
                        : SILENT);
    }

    /** Delivers a probe to an address. */
    private void arrive(HostAddress to, CompletableFuture<PeerState> answer, long back, long patience) {
        PeerState unreached = world.network.acceptsConnections(program.machine.address, to) ? HANGING : SILENT;
        PeerState seen = reachable(to) ? world.api.probe(to) : unreached;
        program.deliverAfter(seen instanceof PeerState.Silent ? patience : back, () -> answer.complete(seen));
    }

    @Override
    public CompletionStage<PeerDetails> details(EtcdEndpoint member, Duration deadline) {
        return inDetail(member, world.api::details);
    }

    @Override
    public CompletionStage<Boolean> connectsToPeerPort(EtcdEndpoint member, Duration deadline) {
        return inDetail(member, process -> world.network.reachesPeerPort(program.machine.address, process.address()));
    }

    /** The peer has just answered a probe, so it answers at once, unless a fault delays calls. */
    private <T> CompletionStage<T> inDetail(EtcdEndpoint peer, Function<SimulatedEtcd, T> question) {
        HostAddress to = world.resolve(peer.address());
        Function<SimulatedEtcd, CompletableFuture<T>> answer = question.andThen(CompletableFuture::completedFuture);
        Optional<SimulatedEtcd> member = world.etcd.at(to).filter(SimulatedEtcd::serves);
        if (world.calls.lost + world.calls.slow == 0 && member.isPresent() && reachable(to)) {
            return answer.apply(member.get());
        }
        program.missed();
        return ask(peer, answer);
    }

    @Override
    public CompletionStage<MemberList> members(EtcdEndpoint via, boolean quorumRead) {
        return ask(via, member -> world.api.members(member, quorumRead));
    }

    @Override
    public CompletionStage<List<Member>> change(EtcdEndpoint via, MembershipChange asked) {
        // The checks use etcd's view of the member, not the program's.
        MembershipChange change = asked instanceof Remove remove ? new Remove(listed(via, remove.member())) : asked;
        InFlight flight = new InFlight(program, change, world.resolve(via.address()), world.time.now());
        world.note(program.machine.id.value(), "sends: " + change + " via " + flight.via());
        world.inFlight.add(flight);
        world.each(invariant -> invariant.sent(flight));
        world.changed();
        long until = answeredUntil();
        return this.<List<Member>>ask(via, member -> world.api.change(member, change, Optional.of(flight), until))
                .whenComplete((_, _) -> world.inFlight.remove(flight));
    }

    private Member listed(EtcdEndpoint via, Member known) {
        return world.etcd.at(world.resolve(via.address())).stream()
                .flatMap(process -> process.disk.members().stream())
                .filter(member -> member.id().equals(known.id()))
                .findFirst()
                .orElse(known);
    }

    @Override
    public CompletionStage<Long> received(EtcdEndpoint by, MemberId from) {
        return askProcess(
                by,
                process ->
                        CompletableFuture.completedFuture(world.etcd.reaches(process, from) ? world.time.now() : 0L));
    }

    @Override
    public CompletionStage<Void> transferLeadership(EtcdEndpoint leader, MemberId target) {
        world.each(invariant -> invariant.transfers(program));
        return ask(leader, member -> world.api.transferLeadership(member, target));
    }

    @Override
    public CompletionStage<LockAttempt> lock(EtcdEndpoint via, String holder) {
        changing = true;
        long until = answeredUntil();
        return ask(via, member -> world.api.lock(member, holder, EtcdApi.LOCK_LIFE, until));
    }

    @Override
    public CompletionStage<Void> unlock(EtcdEndpoint via, Lock lock) {
        changing = false;
        long until = answeredUntil();
        return ask(via, member -> world.api.unlock(member, lock, until));
    }

    CompletionStage<Void> appendToLog(EtcdEndpoint via) {
        world.note(program.machine.id.value(), "adds an entry to the log");
        return ask(via, member -> world.api.write(member, keys -> keys)).thenRun(() -> {});
    }

    long answeredUntil() {
        return world.time.now() + Program.CHANGE_TIMEOUT.toMillis();
    }

    /** Calls a member's client port, which hangs until the member has had quorum. */
    <T> CompletionStage<T> ask(EtcdEndpoint via, Function<SimulatedEtcd, CompletableFuture<T>> question) {
        return askProcess(via, process -> process.ready ? question.apply(process) : new CompletableFuture<>());
    }

    private <T> CompletionStage<T> askProcess(
            EtcdEndpoint via, Function<SimulatedEtcd, CompletableFuture<T>> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (!program.countCall()) {
            return answer;
        }
        if (changing) {
            program.countCallOfChange();
        }
        HostAddress to = world.resolve(via.address());
        world.time.after(Program.CHANGE_TIMEOUT.toMillis(), () -> fail(answer, Kind.TIMED_OUT, "no answer in time"));
        if (!world.calls.losesMessage()) {
            world.time.after(world.calls.etcdLatency(), () -> arrive(to, question, answer));
        }
        // The program may also crash directly after sending.
        program.countCall();
        return answer;
    }

    private <T> void arrive(
            HostAddress to, Function<SimulatedEtcd, CompletableFuture<T>> question, CompletableFuture<T> answer) {
        if (!reachable(to)) {
            return;
        }
        SimulatedEtcd there = world.etcd.at(to).orElse(null);
        if (there == null) {
            world.time.after(1, () -> fail(answer, Kind.CONNECTION_REFUSED, "connection refused"));
        } else if (there.frozen) {
            world.whenThawed(there, () -> arrive(to, question, answer));
        } else {
            long back = world.calls.etcdLatency();
            boolean lost = world.calls.losesMessage();
            CompletionStage<T> asked = question.apply(there);
            asked.whenComplete((value, failure) -> {
                if (!lost && reachable(to)) {
                    program.deliverAfter(
                            back,
                            failure == null
                                    ? () -> answer.complete(value)
                                    : () -> answer.completeExceptionally(failure));
                }
            });
        }
    }

    void fail(CompletableFuture<?> answer, Kind kind, String message) {
        if (!answer.isDone()) {
            program.deliver(() -> answer.completeExceptionally(new EtcdException(kind, message)));
        }
    }

    boolean reachable(HostAddress to) {
        return world.network.reachesClientPort(program.machine.address, to)
                && world.machineAt(to)
                        .filter(there -> there.runs() && there.pausedUntil <= world.time.now())
                        .isPresent();
    }
}
