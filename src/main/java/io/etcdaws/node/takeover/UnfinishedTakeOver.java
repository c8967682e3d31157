package io.etcdaws.node.takeover;

import com.google.gson.JsonParseException;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.platform.Json;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All that a later run needs to finish or undo a takeover. It is on the disk before the first change, and until the member is back.
 *
 * @param identity see {@link TakeOverPreflight#identityOf}
 * @param files those that the takeover creates, apart from the switch
 */
record UnfinishedTakeOver(
        String unit, String dataDirectory, String address, List<String> identity, List<String> files) {
    static Optional<UnfinishedTakeOver> read(SetupHost host) throws IOException {
        Optional<String> text = host.machine().read(TakenOverUnit.UNFINISHED);
        try {
            Optional<UnfinishedTakeOver> found = text.map(it -> Json.read(it, UnfinishedTakeOver.class));
            if (found.isPresent() && !found.get().isComplete()) {
                throw new JsonParseException("a field is missing");
            }
            return found;
        } catch (JsonParseException e) {
            throw new IOException(
                    TakenOverUnit.UNFINISHED + " is damaged: see " + ManualPage.TAKE_OVER.section("Go back"), e);
        }
    }

    private boolean isComplete() {
        return Stream.of(unit, dataDirectory, address, identity, files).allMatch(Objects::nonNull);
    }

    void write(SetupHost host) throws IOException {
        host.machine().put(TakenOverUnit.UNFINISHED, Json.text(this), Access.PRIVATE);
    }

    String memberFile() {
        return dataDirectory + TakenOverUnit.MEMBER_FILE;
    }
}
