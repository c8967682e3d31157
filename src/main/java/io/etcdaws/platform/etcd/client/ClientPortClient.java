package io.etcdaws.platform.etcd.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.etcdaws.model.PeerState.Api;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.EtcdSettings.ApiChoice;
import io.etcdaws.platform.etcd.MemberStatus;
import io.etcdaws.platform.etcd.client.VersionedEtcdApi.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A member's client port. Finds out which API it supports. */
record ClientPortClient(TimedRequestSequence requests, String baseUrl, String grpcUrl, ApiChoice choice) {
    /** A supported API, and what the member reports through it. */
    record Found(VersionedEtcdApi api, MemberStatus status) {}

    CompletionStage<VersionReply> version() {
        return requests.get(baseUrl, "/version", VersionReply::of);
    }

    VersionedEtcdApi speaking(Dialect dialect) {
        return dialect.api() == Api.V3
                ? new V3Api(requests, baseUrl, grpcUrl, dialect)
                : new V2Api(requests, baseUrl, dialect);
    }

    /** Tries the likely APIs; fails with the most useful error. */
    CompletionStage<Found> find(VersionReply version) {
        return tryInTurn(candidates(version), 0, new EtcdException(Kind.UNSUPPORTED, switchedOff(version)));
    }

    private CompletionStage<Found> tryInTurn(List<Dialect> candidates, int next, EtcdException otherwise) {
        if (next == candidates.size()) {
            return failedFuture(otherwise);
        }
        VersionedEtcdApi api = speaking(candidates.get(next));
        return EtcdCallFutures.branch(
                api.status(), status -> completedFuture(new Found(api, status)), why -> switch (why.kind()) {
                    case UNSUPPORTED -> tryInTurn(candidates, next + 1, otherwise);
                    // The v2 API may still work, for example during an upgrade from etcd 2.
                    case GATEWAY, NOT_CAPABLE -> tryInTurn(candidates, next + 1, why);
                    default -> failedFuture(why);
                });
    }

    private List<Dialect> candidates(VersionReply version) {
        List<Dialect> candidates = new ArrayList<>();
        if (choice != ApiChoice.V2) {
            prefixes(version).forEach(prefix -> candidates.add(new Dialect(Api.V3, prefix, version)));
        }
        if (choice != ApiChoice.V3) {
            candidates.add(new Dialect(Api.V2, "", version));
        }
        return candidates;
    }

    /** The likely prefix first. */
    private static List<String> prefixes(VersionReply version) {
        if (version.atLeast(3, 4)) {
            return List.of("/v3");
        }
        if (version.atLeast(3, 3)) {
            return List.of("/v3beta", "/v3alpha", "/v3");
        }
        return version.atLeast(3, 0) ? List.of("/v3alpha", "/v3beta", "/v3") : List.of();
    }

    private String switchedOff(VersionReply version) {
        String etcd = "etcd " + version + " answers at " + baseUrl + ", but ";
        String gateway =
                "start etcd with --enable-grpc-gateway (in its configuration file: `enable-grpc-gateway: true`)";
        String legacy = version.atLeast(3, 6) ? "etcd 3.6 has removed it;" : "start etcd with --enable-v2, or";
        return switch (choice) {
            case AUTO ->
                etcd + "both its v3 JSON gateway and its v2 API are disabled: " + gateway
                        + (version.atLeast(3, 6) ? "" : " or --enable-v2");
            case V3 -> etcd + "its v3 JSON gateway is disabled: " + gateway + ", or set ETCD_AWS_ETCD_API=auto";
            case V2 -> etcd + "its v2 API is not available: " + legacy + " set ETCD_AWS_ETCD_API=auto";
        };
    }

    /** Whether {@code /health} confirms a quorum. Ignores an exceeded space quota, which it also reports. */
    CompletionStage<Boolean> healthy() {
        return requests.get(
                baseUrl,
                "/health?exclude=NOSPACE",
                reply -> reply.ok() && reply.json().isTrue("health"));
    }
}
