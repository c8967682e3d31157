package io.etcdaws.health.page;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import io.etcdaws.model.advice.Problem;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * What the page shows, and the answer of {@code view.json}. Times are in milliseconds since 1970. The present time is in the
 * answer's header {@code Date}.
 *
 * @param title whose page it is
 * @param run identifies the run of the program; each run counts its events from 1
 * @param checkedAt when the cluster was last checked, or 0
 * @param since since when the voters have been as the headline says
 * @param detail what happens now
 * @param snapshotAt when the newest snapshot was taken; 0 if there is none, and missing if that is unknown
 * @param recording missing if no changes are recorded
 * @param events those that the page does not have yet, the oldest first
 */
public record PageView(
        String title,
        long run,
        long checkedAt,
        @SerializedName("answer") PageHeadline headline,
        long since,
        String detail,
        List<Problem.Shown> problems,
        List<InstanceCard> cards,
        @Nullable Long snapshotAt,
        @Nullable RecordingView recording,
        List<TimelineEvent> events) {
    /** The page expects the constants of enums in capitals, which {@code Json} does not write. */
    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    public JsonObject toJson() {
        return GSON.toJsonTree(this).getAsJsonObject();
    }

    /** The last event that the page already has, as it says in its request; 0 if it has none. */
    public static long after(HttpRequest request) {
        return request.getUri()
                .query()
                .get("after")
                .filter(id -> id.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .orElse(0L);
    }
}
