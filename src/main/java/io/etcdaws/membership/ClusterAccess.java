package io.etcdaws.membership;

import io.etcdaws.membership.compare.Comparer;
import io.etcdaws.membership.round.Reconciler;
import io.etcdaws.membership.round.RoundListener;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.Endpoint;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.aws.AwsGroupActions;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingCall;
import io.etcdaws.platform.aws.CallListener;
import io.etcdaws.platform.aws.InstanceMetadata;
import io.etcdaws.platform.aws.OutsideMachine;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.jobs.OpenConditions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;

/** A command's access to the group and its etcd. All methods block. */
public final class ClusterAccess {

    private final Settings settings;
    private final ActorSystem<?> system;
    private int observations;
    private Optional<Observation> last = Optional.empty();

    private ClusterAccess(Settings settings, ActorSystem<?> system) {
        if (settings.reconcile().mode() != Mode.PLAN) {
            throw new IllegalArgumentException("the reconciler of a command must only observe");
        }
        this.settings = settings;
        this.system = system;
    }

    public static ClusterAccess of(Session session) {
        return session.shared(ClusterAccess.class, it -> new ClusterAccess(it.settings(), it.system()));
    }

    /** Observes for one round. Changes nothing. */
    public Observation observe() throws CommandFailed {
        return observeWith(new OpenConditions(), Assembly::reconciler);
    }

    /** The same, but it logs no conditions, and a peer has only one probe timeout. From outside the group, it needs the metadata only if no region is set. */
    public Observation glance(boolean fromOutside) throws CommandFailed {
        Optional<InstanceMetadata> machine = fromOutside ? OutsideMachine.of(settings.aws()) : Optional.empty();
        return observeWith(OpenConditions.unlogged(), (assembly, outcome) -> assembly.reconciler(outcome, 1, machine));
    }

    private Observation observeWith(
            OpenConditions conditions,
            BiFunction<Assembly, CompletableFuture<RunResult>, Behavior<Reconciler.Command>> behavior)
            throws CommandFailed {
        CompletableFuture<Observation> seen = new CompletableFuture<>();
        CompletableFuture<RunResult> outcome = new CompletableFuture<>();
        CompletionStage<RunResult> ended = outcome;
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
        Assembly assembly = Assembly.of(settings, RoundListener.ofObservations(seen::complete), conditions);
        observations++;
        ActorRef<Reconciler.Command> reconciler =
                system.systemActorOf(behavior.apply(assembly, outcome), "observation-" + observations, Props.empty());
        try {
            last = Optional.of(seen.join());
            return last.get();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CommandFailed failed) {
                throw failed;
            }
            throw e;
        } finally {
            reconciler.tell(new Reconciler.Finish());
        }
    }

    public Optional<Observation> lastSeen() {
        return last;
    }

    /** Begins to read a snapshot from the member at an address. */
    public MemberSnapshot snapshot(Address address) throws CredentialsException {
        return EtcdException.await(client().snapshot(endpoint(address)));
    }

    public HttpEtcdClient client() throws CredentialsException {
        EtcdSettings etcd = settings.etcd();
        return new HttpEtcdClient(system, etcd, new CredentialFiles(etcd).load());
    }

    public Comparer comparer() throws CredentialsException {
        return new Comparer(client(), this::endpoint);
    }

    public Endpoint endpoint(Address address) {
        return settings.etcd().endpoint(address);
    }

    public <T> T callAws(Function<AwsGroupActions, CompletionStage<T>> action) throws CommandFailed {
        AwsGroupSource group = AwsGroupSource.create(system, settings.aws(), CallListener.NONE);
        try {
            return BlockingCall.await(settings.aws(), () -> action.apply(group.actions()));
        } catch (AwsFailure e) {
            throw new CommandFailed(ExitCode.AWS, e.getMessage());
        } finally {
            group.close();
        }
    }
}
