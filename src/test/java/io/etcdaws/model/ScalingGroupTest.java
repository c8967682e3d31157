package io.etcdaws.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScalingGroupTest {
    /** A negative weight is that of an instance that is terminating. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            6     | 2 2 2          | 3 | 8
            5     | 2 2 2          | 3 | 8
            6     | 2              | 3 | 4
            6     | 2 2 2 2        | 3 | 10
            6     | 2 2 -2         | 3 | 6
            2     | 2 -2 -2        | 1 | 4
            0     | 2 2            | 0 | 6
            24576 | 8192 8192 8192 | 3 | 32768
            # AWS may keep an overage.
            6     | 1 4 4          | 3 | 10
            # Two of six units are not a majority, however they are spread.
            6     | 1 1            | 6 | 3
            # An instance on standby fills no capacity.
            4     | 2 2 +2         | 2 | 6
            6     | 1 1 +4         | 6 | 3
            """)
    void countsItsCapacityInInstances(int capacity, String weighted, int instances, int forOneMore) {
        List<Instance> all = new ArrayList<>();
        Map<InstanceId, Integer> weights = new HashMap<>();
        for (String weight : weighted.split(" ", -1)) {
            String state =
                    weight.startsWith("-") ? " Terminating:Wait" : weight.startsWith("+") ? " Standby" : " InService";
            Instance instance = Lines.instance("abcdef".charAt(all.size()) + state);
            all.add(instance);
            weights.put(instance.id(), Math.abs(Integer.parseInt(weight)));
        }
        ScalingGroup group =
                new ScalingGroup("etcd", capacity, all, GroupRecord.in(Map.of()), weights, Set.of(), false);

        assertEquals(instances, group.desiredInstances());
        assertEquals(forOneMore, group.capacityForOneMore());
    }
}
