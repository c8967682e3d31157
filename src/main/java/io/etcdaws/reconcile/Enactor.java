package io.etcdaws.reconcile;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.etcd.MembershipChanger;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Decision.ChangeMembership;
import io.etcdaws.membership.Decision.CompleteLifecycle;
import io.etcdaws.membership.Decision.Converged;
import io.etcdaws.membership.Decision.HoldLifecycle;
import io.etcdaws.membership.Decision.KeepPeersFile;
import io.etcdaws.membership.Decision.LeaveToOther;
import io.etcdaws.membership.Decision.Refuse;
import io.etcdaws.membership.Decision.SetAside;
import io.etcdaws.membership.Decision.StopEtcd;
import io.etcdaws.membership.Decision.TransferLeadership;
import io.etcdaws.membership.Decision.Visitor;
import io.etcdaws.membership.Decision.Wait;
import io.etcdaws.membership.Decision.WriteMark;
import io.etcdaws.membership.Decision.WritePeersFile;
import io.etcdaws.membership.Describe;
import io.etcdaws.membership.InitialCluster;
import io.etcdaws.membership.InitialCluster.State;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Policy.Role;
import io.etcdaws.membership.Restart;
import io.etcdaws.membership.Rule;
import io.etcdaws.membership.Transition;
import io.etcdaws.peersfile.ChangeCommand;
import io.etcdaws.peersfile.ChangeCommandRunner;
import io.etcdaws.peersfile.PeersFileWriter;
import io.etcdaws.reconcile.Observer.Observed;
import io.etcdaws.reconcile.Reconciler.Acted;
import io.etcdaws.reconcile.Reconciler.CommandEnded;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out decisions, one action at a time. Each method starts what a decision asks for, and gives the run's next step if it is
 * already known. Otherwise the reconciler receives {@link Acted} when the action has ended.
 */
final class Enactor implements Visitor<Optional<Next>> {
    private static final Logger log = LoggerFactory.getLogger(Enactor.class);

    private final ActorContext<Reconciler.Command> context;
    private final Run run;
    private final LifecycleHooks hooks;
    private Optional<Observed> observed = Optional.empty();
    private Optional<ActorRef<MembershipChanger.Command>> changer = Optional.empty();
    private Optional<RunResult> afterCommand = Optional.empty();
    private boolean forms;
    private boolean acting;
    private int commandsUnderWay;
    private int refusals;

    Enactor(ActorContext<Reconciler.Command> context, Run run, LifecycleHooks hooks) {
        this.context = context;
        this.run = run;
        this.hooks = hooks;
    }

    /** What changes the membership for this node. */
    void use(ActorRef<MembershipChanger.Command> membershipChanger) {
        changer = Optional.of(membershipChanger);
    }

    Optional<Next> carryOut(Decision decided, Observed about) {
        observed = Optional.of(about);
        forms = decided instanceof WritePeersFile write && write.content().state() == State.NEW;
        return decided.accept(this);
    }

    /** Whether something is under way that must not be interrupted. */
    boolean isBusy() {
        return acting || commandsUnderWay > 0;
    }

    Optional<Next> ended(Acted acted) {
        acting = false;
        return acted.next().get();
    }

    private <T> Optional<Next> act(
            String action,
            CompletionStage<T> work,
            Function<T, Optional<Next>> done,
            Function<Throwable, Optional<Next>> failed) {
        begin(action);
        context.pipeToSelf(
                work,
                (result, failure) -> new Acted(() -> failure == null ? done.apply(result) : failed.apply(failure)));
        return Optional.empty();
    }

    private <T> ActorRef<T> replies(Class<T> type, Function<T, Optional<Next>> done) {
        return context.messageAdapter(type, reply -> new Acted(() -> done.apply(reply)));
    }

    private void begin(String action) {
        run.does(action);
        acting = true;
    }

    private Node self() {
        return observed.orElseThrow().observation().self();
    }

    private String group() {
        return observed.orElseThrow().observation().group().name();
    }

    // The peers file.

    @Override
    public Optional<Next> on(WritePeersFile write) {
        Optional<Next> again = lookAgain();
        return again.isPresent() ? again : write(write.content());
    }

    @Override
    public Optional<Next> on(Converged nothing) {
        return write(nothing.content());
    }

    @Override
    public Optional<Next> on(KeepPeersFile keep) {
        return fileInPlace(new RunResult(ExitCode.DONE, "the peers file does not need to change"));
    }

    private Optional<Next> lookAgain() {
        return forms && observed.orElseThrow().observation().isTooOldToForm(run.now())
                ? rest(
                        "looking again, because this machine was paused",
                        false,
                        run.pacing().afterConflict(false))
                : Optional.empty();
    }

    private Optional<Next> write(InitialCluster content) {
        begin("writing the peers file");
        run.services()
                .writer()
                .tell(new PeersFileWriter.Write(content, replies(PeersFileWriter.Result.class, this::written)));
        return Optional.empty();
    }

    private Optional<Next> written(PeersFileWriter.Result event) {
        RunResult result = RunResult.of(event);
        if (result.exitCode() != ExitCode.DONE) {
            return fail(result);
        }
        Optional<ActorRef<ChangeCommandRunner.Command>> command = run.services().changeCommand();
        if (event.status() == PeersFileWriter.Status.WRITTEN && command.isPresent()) {
            log.info("{}; running peers-file.on-change", result.message());
            commandsUnderWay++;
            command.get()
                    .tell(new ChangeCommandRunner.Run(
                            context.messageAdapter(ChangeCommand.Result.class, CommandEnded::new)));
            if (!run.isPeriodic()) {
                run.does("running peers-file.on-change");
                afterCommand = Optional.of(result);
                return Optional.empty();
            }
        }
        return fileInPlace(result);
    }

    Optional<Next> ended(CommandEnded ended) {
        run.narrator().commandEnded(ended.result());
        commandsUnderWay--;
        return afterCommand.flatMap(this::allowStart);
    }

    private Optional<Next> fileInPlace(RunResult result) {
        if (!run.isPeriodic()) {
            return allowStart(result);
        }
        if (!run.situation().settled()) {
            log.info(
                    "{}; checking the cluster every {} from now on",
                    result.message(),
                    Describe.duration(run.settings().interval()));
        }
        run.change(Situation::asSettled);
        if (observed.filter(about -> Restart.isInUse(about.observation())).isPresent()) {
            run.services().blocking().execute(this::claimData);
        }
        boolean nothingLeft = run.decision().filter(Converged.class::isInstance).isPresent()
                || run.policy().role() == Role.PROXY;
        return rest(
                result.message(),
                nothingLeft,
                nothingLeft ? run.pacing().regular() : run.pacing().settling());
    }

    /** Ends a one-shot run, so that etcd can start. */
    private Optional<Next> allowStart(RunResult result) {
        Optional<Next> again = lookAgain();
        if (again.isPresent()) {
            return again;
        }
        Optional<Next> end = Optional.of(new Next.End(result));
        return act(
                run.doing(),
                run.onDisk(() -> {
                    claimData();
                    run.services().files().allowStart();
                    return result;
                }),
                done -> end,
                failure -> end);
    }

    private void claimData() {
        run.instance().ifPresent(run.services().files()::claim);
    }

    // Data that is no longer needed.

    @Override
    public Optional<Next> on(SetAside aside) {
        return act(
                "setting the old data on this node aside",
                run.onDisk(run.services().files()::setAside),
                where -> {
                    log.warn("moved the old data of this node to {}; delete it when you no longer need it", where);
                    return rest("old data set aside", false, Duration.ZERO);
                },
                failure -> fail(new RunResult(
                        ExitCode.PEERS_FILE, "cannot set the old data on this node aside: " + failure.getMessage())));
    }

    @Override
    public Optional<Next> on(StopEtcd stop) {
        String byHand = "; run: systemctl restart etcd";
        return act(
                "stopping the etcd on this node",
                run.onDisk(() -> {
                    // Shortly after a start, the next one asks the peers first, and learns what is wrong with the data.
                    run.services().files().allowStart();
                    return run.services().files().endEtcd();
                }),
                stopped -> {
                    if (!stopped) {
                        return fail(new RunResult(
                                ExitCode.REFUSED, "cannot find the process of the etcd on this node" + byHand));
                    }
                    log.warn("stopped the etcd on this node; its next start decides about its data");
                    return rest("etcd stopped", false, run.pacing().afterConflict(false));
                },
                failure -> fail(new RunResult(
                        ExitCode.REFUSED, "cannot stop the etcd on this node: " + failure.getMessage() + byHand)));
    }

    // Members.

    /**
     * First checks the file: a member that was added and cannot start would count against the quorum and block other nodes. A node that
     * leaves needs no file.
     */
    @Override
    public Optional<Next> on(ChangeMembership change) {
        begin("asking etcd to " + change.change() + " (it may still take effect; run again to continue)");
        if (change.reason().rule() == Rule.LEAVE_CLUSTER) {
            return apply(change);
        }
        run.services()
                .writer()
                .tell(new PeersFileWriter.Check(replies(
                        PeersFileWriter.Result.class,
                        event -> event.status() == PeersFileWriter.Status.FAILED
                                ? fail(RunResult.of(event))
                                : apply(change))));
        return Optional.empty();
    }

    private Optional<Next> apply(ChangeMembership change) {
        begin(run.doing());
        changer.orElseThrow()
                .tell(new MembershipChanger.Apply(
                        change.change(),
                        change.basis(),
                        observed.orElseThrow().healthyVoters(change.basis()),
                        replies(ChangeOutcome.class, outcome -> {
                            if (!(outcome instanceof ChangeOutcome.Locked
                                    || outcome instanceof ChangeOutcome.Overtaken)) {
                                run.changed(change, outcome, self());
                            }
                            return changed(outcome);
                        })));
        return Optional.empty();
    }

    @Override
    public Optional<Next> on(TransferLeadership move) {
        begin("transferring the leadership to " + move.to());
        changer.orElseThrow()
                .tell(new MembershipChanger.TransferLeadership(
                        move.to(),
                        move.basis(),
                        // Only the leader's node decides this, and the leader is the first healthy voter.
                        observed.orElseThrow().healthyVoters(move.basis()).get(0),
                        replies(ChangeOutcome.class, outcome -> {
                            if (outcome instanceof ChangeOutcome.Changed) {
                                run.change(Situation::asTransferred);
                            }
                            return changed(outcome);
                        })));
        return Optional.empty();
    }

    private Optional<Next> changed(ChangeOutcome outcome) {
        return switch (outcome.kind()) {
            case CHANGED -> {
                log.info("done: {}", outcome.detail());
                refusals = 0;
                run.pacing().madeProgress();
                yield rest(outcome.detail(), false, Duration.ZERO);
            }
            case OVERTAKEN -> {
                run.narrator().blocked(outcome.detail() + "; checking again", run.now());
                yield checkSoon("the members to stay unchanged");
            }
            case UNCERTAIN -> {
                log.warn("cannot tell whether the change took effect: {}; checking again", outcome.detail());
                yield checkSoon("the result of the change");
            }
            case LOCKED -> {
                String change = ((ChangeOutcome.Locked) outcome).holder() + " to finish its membership change";
                run.narrator().blocked("waiting for " + change, run.now());
                yield checkSoon(change);
            }
            case REFUSED -> refused((ChangeOutcome.Refused) outcome);
        };
    }

    private Optional<Next> refused(ChangeOutcome.Refused refused) {
        refusals++;
        boolean forNow = !refused.permanent()
                && (run.isPeriodic() || refusals < run.settings().refusals());
        if (!forNow) {
            return fail(
                    new RunResult(ExitCode.ETCD_REFUSED, "etcd refused the membership change: " + refused.detail()));
        }
        log.info("etcd refused the change for now: {}; trying again", refused.detail());
        run.does("waiting for etcd to accept the change: " + refused.detail());
        return rest(
                "etcd refused the change for now: " + refused.detail(),
                false,
                run.pacing().afterRefusal());
    }

    // The auto scaling group.

    @Override
    public Optional<Next> on(WriteMark write) {
        return act(
                "tagging the group",
                run.services().group().record(self(), group(), write.mark().toString()),
                this::acted,
                failure -> {
                    AwsFailure why = AwsFailure.unwrap(failure);
                    if (why.retryable()) {
                        return fail(RunResult.of(why));
                    }
                    log.warn(
                            "cannot tag the group with its cluster; trying again only after a restart: {}",
                            why.getMessage());
                    run.change(Situation::withMarkRefused);
                    return rest("the group could not be tagged", false, soonUnlessSettled());
                });
    }

    @Override
    public Optional<Next> on(CompleteLifecycle complete) {
        return act(
                "completing the lifecycle action",
                run.services().group().complete(self(), group(), complete.transition()),
                done -> {
                    hooks.completed();
                    return acted(done);
                },
                failure -> {
                    AwsFailure why = AwsFailure.unwrap(failure);
                    if (why.retryable() || complete.transition() == Transition.TERMINATING) {
                        return fail(RunResult.of(why));
                    }
                    // The cluster must not wait for a permission that may never come.
                    log.warn(
                            "cannot complete the launch hook; trying again only after a restart or reload: {}",
                            why.getMessage());
                    hooks.ignoreState();
                    return rest(
                            "the launch hook could not be completed",
                            false,
                            run.pacing().regular());
                });
    }

    @Override
    public Optional<Next> on(HoldLifecycle hold) {
        if (!hooks.isHeartbeatDue()) {
            return waitFor(hold.waitingFor());
        }
        return act(
                "extending the lifecycle action",
                run.services().group().hold(self(), group(), hold.transition()),
                done -> {
                    hooks.extended();
                    return waitFor(hold.waitingFor());
                },
                failure -> fail(RunResult.of(AwsFailure.unwrap(failure))));
    }

    private Optional<Next> acted(String done) {
        log.info("{}", done);
        return rest(done, false, soonUnlessSettled());
    }

    /** A node without a peers file continues at once, because etcd waits for it. */
    private Duration soonUnlessSettled() {
        return run.situation().settled() ? run.pacing().regular() : run.pacing().afterConflict(false);
    }

    // Nothing to do.

    @Override
    public Optional<Next> on(LeaveToOther left) {
        return waitFor(left.to() + " to " + left.change());
    }

    @Override
    public Optional<Next> on(Wait wait) {
        return waitFor(wait.waitingFor());
    }

    @Override
    public Optional<Next> on(Refuse refuse) {
        return fail(RunResult.refused(refuse));
    }

    /** Ends a round that waits for something. */
    Optional<Next> waitFor(String what) {
        run.does("waiting for " + what);
        return rest(
                run.doing(), false, run.pacing().whileWaiting(run.situation().settled(), run.now()));
    }

    /** Another node was faster, or the result is unknown. */
    private Optional<Next> checkSoon(String what) {
        run.does("waiting for " + what);
        return rest(
                run.doing(), false, run.pacing().afterConflict(run.situation().settled()));
    }

    private static Optional<Next> rest(String result, boolean converged, Duration pause) {
        return Optional.of(new Next.Rest(result, converged, pause));
    }

    private static Optional<Next> fail(RunResult result) {
        return Optional.of(new Next.Fail(result));
    }
}
