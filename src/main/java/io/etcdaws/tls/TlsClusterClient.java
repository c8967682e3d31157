package io.etcdaws.tls;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.tls.rules.TlsFacts;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Calls the members with the settings of one stage. It opens none of the files that etcd's user can write, because it runs as root. */
final class TlsClusterClient implements AutoCloseable {
    /** In probe timeouts, as for all commands. */
    private static final int PATIENCE = 4;

    /** The {@link MembershipChanger} answers long before. */
    private static final Duration FOR_CHANGE = Duration.ofMinutes(10);

    private final AwsClients aws;
    private final EtcdSettings etcd;
    private final HttpEtcdClient client;
    private final Duration deadline;

    TlsClusterClient(AwsClients aws, EtcdSettings etcd) throws IOException {
        this.aws = aws;
        this.etcd = etcd;
        this.deadline = etcd.timeouts().probe().multipliedBy(PATIENCE);
        try {
            this.client = new HttpEtcdClient(aws.system(), etcd, new CredentialFiles(etcd).load());
        } catch (CredentialsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Asks all instances at once, so that their logs can be compared. */
    Map<HostAddress, PeerState> probe(ScalingGroup group) {
        Map<HostAddress, CompletionStage<PeerState>> asked = new HashMap<>();
        group.mayHoldData()
                .forEach(it -> it.address().ifPresent(at -> asked.put(at, client.probe(etcd.endpoint(at), deadline))));
        Map<HostAddress, PeerState> peers = new HashMap<>();
        asked.forEach((address, state) -> peers.put(address, Threads.await(state)));
        return peers;
    }

    /** Checks both directions: that the member answers at the URLs of the member list, and that it is connected to all others. */
    Optional<TlsFacts.Fault> faultOf(Member member, HostAddress address, ClusterView view) {
        EtcdEndpoint usual = etcd.endpoint(address);
        EtcdEndpoint listed = new EtcdEndpoint(
                address,
                usual.clientUrl().replaceFirst("^http:", "https:"),
                member.peerUrls().getFirst().text());
        try {
            EtcdException.await(client.clusterAtPeerPort(listed, deadline));
        } catch (EtcdException e) {
            return Optional.of(new TlsFacts.Fault(
                    member + " does not answer at its peer URL " + listed.peerUrl() + " (" + e.detail()
                            + "). If this command was interrupted there, run it there again",
                    true));
        }
        try {
            // That shows a member with another CA, while the others do not depend on its certificate yet.
            if (etcd.usesTls()
                    && TlsStage.of(member).filter(it -> it != TlsStage.OFF).isPresent()) {
                EtcdException.await(client.members(listed, false));
            }
            Set<MemberId> connected = EtcdException.await(client.metrics(usual)).connected();
            return view.votersExcept(member).stream()
                    .filter(other -> !connected.contains(other.id()))
                    .findFirst()
                    .map(other -> new TlsFacts.Fault(member + " has no connection to " + other, false));
        } catch (EtcdException e) {
            return Optional.of(
                    new TlsFacts.Fault("cannot check the connections of " + member + ": " + e.detail(), false));
        }
    }

    ChangeOutcome change(MembershipChange change, ClusterView basis) {
        LocalNode self = aws.node();
        List<EtcdEndpoint> via = basis.voters().stream()
                .sorted(Comparator.comparing(it -> !basis.leads(it)))
                .map(it -> etcd.endpoint(it.peerUrls().getFirst().host()))
                .toList();
        ActorRef<MembershipChanger.Command> changer = aws.system()
                .systemActorOf(
                        MembershipChanger.create(
                                client,
                                "the change of TLS on " + self.id(),
                                etcd.timeouts().change()),
                        "changer-" + UUID.randomUUID(),
                        Props.empty());
        return Threads.await(AskPattern.<MembershipChanger.Command, ChangeOutcome>ask(
                changer,
                replyTo -> new MembershipChanger.Apply(change, basis, via, replyTo),
                FOR_CHANGE,
                aws.system().scheduler()));
    }

    @Override
    public void close() {
        client.closeConnections();
    }
}
