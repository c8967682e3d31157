package io.etcdaws.tls.rules;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.TlsStage;
import java.util.List;
import java.util.stream.Collectors;

/** Says where a cluster is on its way to TLS, and what comes next. The commands and {@code status} use the same words. */
public final class TlsAdvice {
    private TlsAdvice() {}

    /** Some members have not reached the stage. */
    public static Problem unfinished(TlsStage stage, List<Member> behind, ScalingGroup group, boolean enables) {
        List<InstanceId> instances = behind.stream()
                .flatMap(it -> it.peerUrls().stream())
                .flatMap(url -> group.findAt(url.host()).stream())
                .map(Instance::id)
                .distinct()
                .toList();
        ShellCommand command = enables ? EtcdAwsCommand.ENABLE_TLS : EtcdAwsCommand.DISABLE_TLS;
        String names = behind.stream().map(Member::toString).collect(Collectors.joining(", "));
        return new Problem(
                "the TLS stage " + stage + " is under way, and waits for " + names,
                instances.size() == behind.size()
                        ? Fix.on(instances, "take that step", command)
                        : Fix.of("take that step there", command));
    }

    /** All members have reached the stage. The fix is the way to TLS. */
    public static Problem forward(TlsStage stage) {
        return new Problem(
                describe(stage),
                switch (stage) {
                    case OFF, CLOSED -> Fix.NONE;
                    case TRUST -> Fix.of("go on with", EtcdAwsCommand.ENABLE_TLS);
                    case PEERS ->
                        Fix.of("give setup the same TLS options in the launch templates")
                                .then(
                                        "give each application a user. It needs that certificate, and https:// in its endpoints",
                                        EtcdAwsCommand.CLIENT_CERTIFICATE)
                                .then("on each proxy, run", EtcdAwsCommand.ENABLE_TLS_ON_PROXY)
                                .then("then lock out all clients without a user", EtcdAwsCommand.REQUIRE_USERS);
                    case AUTHENTICATION ->
                        Fix.of(
                                "when each client and each health check uses https://, close the plain URL",
                                EtcdAwsCommand.CLOSE_PLAIN_URL);
                });
    }

    /** The same, with the way back. */
    static Problem back(TlsStage stage) {
        return new Problem(
                describe(stage),
                switch (stage) {
                    case OFF -> Fix.NONE;
                    case TRUST ->
                        Fix.of("give each application http:// in its endpoints")
                                .then("on each proxy, run", EtcdAwsCommand.DISABLE_TLS)
                                .then("then lock out all clients with TLS", EtcdAwsCommand.REMOVE_TLS);
                    case PEERS, AUTHENTICATION, CLOSED -> Fix.of("go on with", EtcdAwsCommand.DISABLE_TLS);
                });
    }

    private static String describe(TlsStage stage) {
        return "the cluster has the TLS stage " + stage + ": "
                + switch (stage) {
                    case OFF -> "it uses no TLS";
                    case TRUST -> "the members serve clients with and without TLS, and talk to each other without it";
                    case PEERS ->
                        "the members talk only over TLS, but everybody who reaches their port can still use all keys";
                    case AUTHENTICATION -> "each client needs a user, but the plain client URL is still open";
                    case CLOSED -> "each client needs TLS and a user";
                };
    }
}
