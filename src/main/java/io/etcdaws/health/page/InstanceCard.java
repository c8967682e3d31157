package io.etcdaws.health.page;

import com.google.gson.annotations.SerializedName;
import io.etcdaws.model.ObservationText;
import java.util.Map;
import java.util.OptionalLong;

/**
 * An instance, or a member without one.
 *
 * @param id never changes
 * @param name for people
 * @param zone its availability zone; empty without an instance
 * @param role its role in the cluster, such as {@code leader}
 * @param health the state of its etcd
 * @param lifecycle its lifecycle state; empty without an instance
 * @param facts more about it, by their names
 */
public record InstanceCard(
        String id,
        String name,
        String zone,
        String role,
        String health,
        @SerializedName("mood") Severity severity,
        String lifecycle,
        Move move,
        Map<String, String> facts) {
    /** Whether the instance joins or leaves the group. */
    public enum Move {
        NONE,
        ARRIVING,
        LEAVING;

        public static Move of(String lifecycle) {
            if (lifecycle.startsWith("Terminat") || lifecycle.startsWith("Detach")) {
                return LEAVING;
            }
            return lifecycle.startsWith("Pending") || lifecycle.startsWith("Warmed") ? ARRIVING : NONE;
        }
    }

    /** The size of a database for people, and its quota if that is known. */
    public static String size(long bytes, OptionalLong quota) {
        return ObservationText.size(bytes)
                + (quota.isPresent() ? " of " + ObservationText.size(quota.getAsLong()) : "");
    }
}
