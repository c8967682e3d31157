package io.etcdaws.tls.rules;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.tls.rules.TlsStep.Authenticate;
import io.etcdaws.tls.rules.TlsStep.Done;
import io.etcdaws.tls.rules.TlsStep.Refuse;
import io.etcdaws.tls.rules.TlsStep.SetUp;
import io.etcdaws.tls.rules.TlsStep.Wait;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the next step of one node on the way to TLS, or back.
 *
 * <p>The group's record only says where to go. A step is safe by what the members show: none is more than one stage ahead of another, and at most
 * one has a listener that differs from its peer URL. With two such members, a power failure can cost the quorum.
 *
 * @param enables whether the way leads to TLS
 * @param target the last stage that this command may begin
 */
public record TlsStageRules(boolean enables, TlsStage target, TlsFacts facts) {
    private static final int FEWEST_WITHOUT_PAUSE = 3;

    public TlsStep next() {
        Optional<String> unreadable = facts.group().record().tls().whyUnreadable();
        if (unreadable.isPresent()) {
            return new Refuse(new Problem(unreadable.get(), Fix.of("install the version of the other members")));
        }
        if (facts.node().isOfStack()) {
            return new Refuse(new Problem(
                    "this node belongs to a stack, whose launch template cannot follow a change of TLS",
                    Fix.of("see " + ManualPage.TAKE_OVER.section("With new machines"))));
        }
        if (!facts.node().isMember()) {
            return follow();
        }
        ClusterView view = facts.view().orElse(null);
        if (view == null) {
            return new Wait("there is no cluster with quorum");
        }
        return view.whyAllAreNeeded(facts.group().desiredInstances())
                .<TlsStep>map(Wait::new)
                .or(() -> refuseOtherUrls(view))
                .or(() -> own(view).map(own -> asMember(own, view)))
                .orElse(new Wait("this node's etcd is not a healthy member"));
    }

    /** A proxy, or a node that waits to join, only takes the stage that the members have begun. */
    private TlsStep follow() {
        TlsStage stage = facts.group().record().tls().ifKnown().orElse(null);
        if (stage == null) {
            return new Refuse(new Problem(
                    "this node is no member, and no member has begun to change the cluster's TLS",
                    Fix.of("run this on the members first")));
        }
        return facts.node().stage() == stage.ofNodes()
                ? new Done(stage, Problem.of("this node has the TLS stage of its cluster, " + stage))
                : new SetUp(stage.ofNodes());
    }

    private Optional<Member> own(ClusterView view) {
        return facts.member().flatMap(view::find);
    }

    private static Optional<TlsStep> refuseOtherUrls(ClusterView view) {
        return view.members().stream()
                .filter(it -> TlsStage.of(it).isEmpty() || it.peerUrls().size() > 1)
                .findFirst()
                .map(it -> new Refuse(new Problem(
                        "the URLs of " + it + " fit no stage: " + String.join(", ", it.peerUrlTexts())
                                + " for peers, and " + String.join(", ", it.clientUrls()) + " for clients",
                        Fix.of("give that member one peer URL, and the same scheme in all its URLs"))));
    }

    private TlsStep asMember(Member own, ClusterView view) {
        TlsStage listed = stageOf(own);
        TlsStage installed = facts.node().stage();
        boolean isHalfMoved = Optional.ofNullable(facts.faults().get(own.id()))
                .filter(TlsFacts.Fault::ofListener)
                .isPresent();
        if (isHalfMoved && !installed.scheme().equals(listed.scheme()) && isBehind(listed, installed)) {
            return movePeerUrl(own, view, installed);
        }
        if (isHalfMoved || installed != listed) {
            return new SetUp(listed);
        }
        return view.members().stream()
                .flatMap(it -> Stream.ofNullable(facts.faults().get(it.id())))
                .<TlsStep>map(fault -> new Wait(fault.why()))
                .findFirst()
                .or(() -> refuseUncertifiedHost(own))
                .orElseGet(() -> advance(own, view));
    }

    private Optional<TlsStep> refuseUncertifiedHost(Member own) {
        PeerUrl url = own.peerUrls().getFirst();
        boolean fits = url.host().equals(facts.self())
                || facts.node().names().stream().anyMatch(url.hostAsSpelled()::equalsIgnoreCase);
        return !enables || fits || !stageOf(own).isBefore(TlsStage.PEERS)
                ? Optional.empty()
                : Optional.of(new Refuse(new Problem(
                        "the other members call this one at " + url + ", which its certificate would not name",
                        Fix.of(
                                url.host().isName()
                                        ? "add --tls-name " + url.hostAsSpelled()
                                        : "change its peer URL to the address " + facts.self()))));
    }

    private TlsStep advance(Member own, ClusterView view) {
        TlsStage here = stageOf(own);
        TlsStage stage = facts.group().record().tls().ifKnown().orElse(here);
        List<Member> behindThisNode = behind(here, view);
        if (!behindThisNode.isEmpty()) {
            return new Done(stage, TlsAdvice.unfinished(here, behindThisNode, facts.group(), enables));
        }
        Optional<TlsStep> authentication = authentication(here, stage);
        if (authentication.isPresent()) {
            return authentication.get();
        }
        if (isBehind(here, stage.ofNodes())) {
            return leave(own, view);
        }
        if (!isBehind(stage, target)) {
            return new Done(stage, enables ? TlsAdvice.forward(stage) : TlsAdvice.back(stage));
        }
        TlsStage next = after(stage);
        int voters = view.voters().size();
        return new TlsStep.Begin(
                next,
                Optional.of("the cluster has only " + (voters == 1 ? "one member" : "two members")
                                + ", so writes pause during each restart of etcd")
                        .filter(_ -> voters < FEWEST_WITHOUT_PAUSE && isBehind(here, next.ofNodes())));
    }

    /** It changes while the last members have the stage peers: each of them has its token, and none turns it on by itself. */
    private Optional<TlsStep> authentication(TlsStage here, TlsStage stage) {
        // The record never claims more protection than there is: it follows the change on the way up, and precedes it
        // on the way back.
        boolean isDue = enables
                ? TlsStage.PEERS.isBefore(stage) || TlsStage.PEERS.isBefore(target)
                : stage.isBefore(TlsStage.AUTHENTICATION);
        if (here != TlsStage.PEERS || !isDue) {
            return Optional.empty();
        }
        return switch (facts.authenticates()) {
            case ReadResult.Known(Boolean on) ->
                on == enables ? Optional.empty() : Optional.of(new Authenticate(enables));
            case ReadResult.Unreadable(String why) ->
                Optional.of(new Wait("cannot tell whether etcd's authentication is on: " + why));
            case ReadResult.Absent() -> Optional.of(new Wait("this node has no certificate to ask etcd with"));
        };
    }

    /** Takes this member one stage further. */
    private TlsStep leave(Member own, ClusterView view) {
        TlsStage here = stageOf(own);
        TlsStage next = here == TlsStage.PEERS && enables
                ? TlsStage.CLOSED
                : after(here).ofNodes();
        if (!next.scheme().equals(here.scheme())) {
            return movePeerUrl(own, view, next);
        }
        return next == TlsStage.CLOSED ? new TlsStep.Close() : new SetUp(next);
    }

    private static TlsStep movePeerUrl(Member own, ClusterView view, TlsStage stage) {
        PeerUrl url = PeerUrl.parse(own.peerUrls().getFirst().text().replaceFirst("^https?", stage.scheme()));
        return new TlsStep.MovePeerUrl(new MembershipChange.Update(own, url), view, stage);
    }

    private List<Member> behind(TlsStage stage, ClusterView view) {
        return view.members().stream()
                .filter(it -> isBehind(stageOf(it), stage))
                .toList();
    }

    private boolean isBehind(TlsStage one, TlsStage other) {
        return enables ? one.isBefore(other) : other.isBefore(one);
    }

    private TlsStage after(TlsStage stage) {
        List<TlsStage> all = List.of(TlsStage.values());
        return all.get(all.indexOf(stage) + (enables ? 1 : -1));
    }

    private static TlsStage stageOf(Member member) {
        return TlsStage.of(member).orElseThrow();
    }
}
