package io.etcdaws.platform.aws;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.aws.AwsSettings.IpFamily;
import io.etcdaws.platform.aws.GroupSource.Instances;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.Ec2AsyncClient;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesResponse;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Reservation;

/**
 * Finds instances in EC2. They have no lifecycle states.
 *
 * <p>It asks with filters, because one unknown id fails a whole call that names ids. But while a zone is disrupted, EC2 only answers calls
 * that name instances of other zones. So if a call with filters fails, it asks for each instance alone.
 */
record InstanceSearch(IpFamily family, RegionalAwsClient<Ec2AsyncClient> ec2, LocalNode node) {
    static final String DESCRIBE_INSTANCES = "ec2:DescribeInstances";

    /** Covers the secondary addresses of every interface, whereas {@code private-ip-address} covers only one address. */
    private static final String BY_IPV4 = "network-interface.addresses.private-ip-address";

    private static final String BY_IPV6 = "network-interface.ipv6-addresses.ipv6-address";
    private static final String BY_DNS_NAME = "private-dns-name";
    private static final Set<String> UNKNOWN_ID = Set.of("InvalidInstanceID.NotFound", "InvalidInstanceID.Malformed");
    private static final int MAX_FILTER_VALUES = 200;
    private static final int PAGE_SIZE = 1000;

    CompletionStage<Instances> find(Set<InstanceId> ids, Set<HostAddress> addresses) {
        return findWithFilters(ids, addresses).exceptionallyCompose(failure -> {
            AwsCallException why = AwsCallException.from(DESCRIBE_INSTANCES, failure);
            // AWS does not document the code of this error.
            if (why.kind() != AwsCallException.Kind.OTHER || why.code().isEmpty()) {
                throw why;
            }
            // The answer for this instance shows whether EC2 works at all.
            return findAlone(node.id()).thenCompose(self -> {
                if (self.isUndescribed()) {
                    throw why;
                }
                return findEachAlone(ids, self).thenApply(found -> new Instances(found, Map.of(), addresses));
            });
        });
    }

    private CompletionStage<Map<InstanceId, Instance>> findEachAlone(Set<InstanceId> ids, Instance self) {
        CompletionStage<Stream<Instance>> all = completedFuture(Stream.empty());
        for (InstanceId id : ids) {
            CompletionStage<Instance> one = id.equals(self.id()) ? completedFuture(self) : findAlone(id);
            all = all.thenCombine(one, (before, found) -> Stream.concat(before, Stream.of(found)));
        }
        return all.thenApply(found -> found.collect(Collectors.toMap(Instance::id, it -> it)));
    }

    private CompletionStage<Instance> findAlone(InstanceId id) {
        return ec2.call(
                        node,
                        DESCRIBE_INSTANCES,
                        client -> client.describeInstances(it -> it.instanceIds(List.of(id.value()))))
                .thenApply(answer -> withId(instancesIn(answer.reservations().stream()), id)
                        .map(Ec2InstanceParser::toInstance)
                        .orElse(Instance.notFound(id)))
                .exceptionally(failure -> isUnknownId(failure) ? Instance.notFound(id) : Instance.undescribed(id));
    }

    private static boolean isUnknownId(Throwable failure) {
        return AwsCallException.from(DESCRIBE_INSTANCES, failure)
                .code()
                .filter(UNKNOWN_ID::contains)
                .isPresent();
    }

    private CompletionStage<Instances> findWithFilters(Set<InstanceId> ids, Set<HostAddress> addresses) {
        // Another VPC may use the same private addresses, so the VPC of this instance is needed.
        Stream<InstanceId> self = addresses.isEmpty() ? Stream.empty() : Stream.of(node.id());
        return describe(idFilter(Stream.concat(ids.stream(), self)))
                .thenCombine(describe(addressFilters(addresses)), (known, candidates) -> {
                    Map<InstanceId, Instance> byId = new HashMap<>();
                    for (InstanceId id : ids) {
                        Optional<Instance> found = withId(known, id).map(Ec2InstanceParser::toInstance);
                        byId.put(id, found.orElse(Instance.notFound(id)));
                    }
                    Optional<String> vpc = withId(known, node.id()).flatMap(Ec2InstanceParser::vpc);
                    Map<HostAddress, Instance> byAddress = new HashMap<>();
                    for (Ec2InstanceParser candidate : candidates) {
                        if (vpc.isEmpty() || candidate.vpc().equals(vpc)) {
                            Instance instance = candidate.toInstance();
                            addresses.stream().filter(instance::isAt).forEach(at -> byAddress.put(at, instance));
                        }
                    }
                    return new Instances(byId, byAddress);
                });
    }

    private static Optional<Ec2InstanceParser> withId(List<Ec2InstanceParser> instances, InstanceId id) {
        return instances.stream().filter(it -> it.id().equals(id)).findFirst();
    }

    private static Map<String, List<String>> idFilter(Stream<InstanceId> ids) {
        return Map.of(
                "instance-id", ids.map(InstanceId::value).distinct().sorted().toList());
    }

    private static Map<String, List<String>> addressFilters(Set<HostAddress> addresses) {
        return addresses.stream()
                .collect(Collectors.groupingBy(
                        address -> address.isIpv6() ? BY_IPV6 : address.isName() ? BY_DNS_NAME : BY_IPV4,
                        Collectors.mapping(InstanceSearch::spell, Collectors.toList())));
    }

    /** AWS omits the first longest run of two or more zero groups from an IPv6 address (RFC 5952). */
    static String spell(HostAddress address) {
        for (int zeros = 8; zeros >= 2; zeros--) {
            String shortened = address.host().replaceFirst("(^|:)(0(:|$)){" + zeros + "}", "::");
            if (!shortened.equals(address.host())) {
                return shortened;
            }
        }
        return address.host();
    }

    /** The instances with any value of any of the filters. Unknown values are no error. All calls run at once. */
    private CompletionStage<List<Ec2InstanceParser>> describe(Map<String, List<String>> filters) {
        CompletionStage<Stream<Reservation>> all = completedFuture(Stream.empty());
        for (var filter : filters.entrySet()) {
            List<String> values = filter.getValue();
            for (int start = 0; start < values.size(); start += MAX_FILTER_VALUES) {
                List<String> batch = values.subList(start, Math.min(values.size(), start + MAX_FILTER_VALUES));
                all = all.thenCombine(describeBatch(filter.getKey(), batch), Stream::concat);
            }
        }
        return all.thenApply(this::instancesIn);
    }

    private List<Ec2InstanceParser> instancesIn(Stream<Reservation> reservations) {
        return reservations
                .flatMap(reservation -> reservation.instances().stream())
                .map(instance -> new Ec2InstanceParser(instance, family))
                .toList();
    }

    private CompletionStage<Stream<Reservation>> describeBatch(String name, List<String> values) {
        Filter filter = Filter.builder().name(name).values(values).build();
        return ec2.list(
                node,
                DESCRIBE_INSTANCES,
                (client, token) -> client.describeInstances(
                        it -> it.filters(filter).maxResults(PAGE_SIZE).nextToken(token)),
                DescribeInstancesResponse::reservations);
    }
}
