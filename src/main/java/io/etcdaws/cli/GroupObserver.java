package io.etcdaws.cli;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.AwsGroupActions;
import io.etcdaws.aws.AwsGroupSource;
import io.etcdaws.aws.CallListener;
import io.etcdaws.etcd.CredentialFiles;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.Defragmenter;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.EtcdSettings;
import io.etcdaws.etcd.HttpEtcdClient;
import io.etcdaws.etcd.MemberMetrics;
import io.etcdaws.etcd.MemberSnapshot;
import io.etcdaws.etcd.MembershipLock;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.Transition;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.reconcile.Outcome;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.reconcile.Reconciler;
import io.etcdaws.reconcile.RoundListener;
import io.etcdaws.snapshot.Drill;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Observes the group as a plan does, for commands that do their work step by step. */
final class GroupObserver implements AutoCloseable {
    private final Settings settings;
    private final ActorSystem<Void> system;
    private int looks;

    GroupObserver(Settings settings) {
        this.settings = settings;
        this.system = settings.start(Behaviors.empty());
    }

    /** The actor system of all observations. It ends with this observer. */
    ActorSystem<?> system() {
        return system;
    }

    /** Observes for one round. Changes nothing. */
    Observation look() throws CommandFailed {
        CompletableFuture<Observation> seen = new CompletableFuture<>();
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        CompletionStage<Outcome> ended = outcome;
        ended.whenComplete((end, failure) -> {
            if (failure != null) {
                seen.completeExceptionally(failure);
            } else if (end.observation().isPresent()) {
                seen.complete(end.observation().get());
            } else {
                seen.completeExceptionally(new CommandFailed(end.exitCode(), end.message()));
            }
        });
        // A plan that waits for time to pass would go on after its first round.
        Assembly.Listeners listeners = Assembly.Listeners.of(RoundListener.ofObservations(seen::complete));
        Assembly assembly = new Assembly(settings, Mode.PLAN, SystemMonotonicClock.start(), listeners);
        looks++;
        ActorRef<Reconciler.Command> reconciler =
                system.systemActorOf(assembly.reconciler(outcome), "look-" + looks, Props.empty());
        try {
            return seen.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CommandFailed failed) {
                throw failed;
            }
            throw e;
        } finally {
            reconciler.tell(new Reconciler.Finish());
        }
    }

    /** Begins to read a snapshot from the member at an address. */
    MemberSnapshot snapshot(Address address) throws CredentialsException {
        return EtcdException.await(client().snapshot(endpoint(address)));
    }

    /** Restores snapshots on this machine in a drill. */
    Drill drill() throws CredentialsException {
        return Assembly.drill(client(), settings.etcd());
    }

    /** The metrics of the etcd at an address; empty if it does not report them. */
    Optional<MemberMetrics> metrics(Address address) throws CredentialsException {
        try {
            return Optional.of(EtcdException.await(client().metrics(endpoint(address))));
        } catch (EtcdException e) {
            return Optional.empty();
        }
    }

    /**
     * The configured lifecycle hooks that the group does not have. Also tries the calls about them: a heartbeat only delays an action
     * that is under way.
     */
    Map<Transition, String> missingHooks(Observation seen) throws CommandFailed {
        String group = seen.group().name();
        return ask(actions -> actions.hold(seen.self(), group, Transition.LAUNCHING)
                .thenCompose(done -> actions.hold(seen.self(), group, Transition.TERMINATING))
                .thenCompose(done -> actions.missingHooks(seen.self(), group)));
    }

    Defragmenter defragmenter() throws CredentialsException {
        return new Defragmenter(client(), this::endpoint);
    }

    /** Tries to keep other nodes from changing the members. */
    MembershipLock lock(Observation seen, String holder) throws CredentialsException {
        return MembershipLock.tryOnce(client(), endpoint(seen.self().address()), holder);
    }

    HttpEtcdClient client() throws CredentialsException {
        EtcdSettings etcd = settings.etcd();
        return HttpEtcdClient.create(system, etcd, new CredentialFiles(etcd).load());
    }

    Endpoint endpoint(Address address) {
        return settings.etcd().endpoint(address);
    }

    <T> T ask(Function<AwsGroupActions, CompletionStage<T>> action) throws CommandFailed {
        AwsGroupSource group = AwsGroupSource.create(system, settings.aws(), CallListener.NONE);
        try {
            return action.apply(group.actions()).toCompletableFuture().join();
        } catch (CompletionException e) {
            throw new CommandFailed(
                    ExitCode.AWS, String.valueOf(AwsFailure.unwrap(e).getMessage()));
        } finally {
            group.close();
        }
    }

    @Override
    public void close() {
        system.terminate();
    }
}
