package io.etcdaws.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.etcdaws.membership.report.ObservationJson;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.etcd.MemberId;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeriodicModeStatusTest {
    private static Optional<MemberId> memberIn(String status) {
        return new Gson().fromJson(status, PeriodicModeStatus.class).state().member();
    }

    @ParameterizedTest
    @CsvSource({"member 171 of c1, 171", "empty,", "unknown,"})
    void knowsWhoseDataTheLastRoundHasSeen(String data, Long member) {
        Scene scene = Scene.running("a", "a leader").data(data);
        JsonObject status = new JsonObject();
        status.add("observation", ObservationJson.of(scene.observation(), Scene.NOW));

        assertEquals(Optional.ofNullable(member).map(MemberId::new), memberIn(status.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{observation: {}}", "{observation: {dataDirectory: {member: 'other'}}}"})
    void anotherAnswerNamesNoMember(String status) {
        assertEquals(Optional.empty(), memberIn(status));
    }
}
