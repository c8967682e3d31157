package io.etcdaws.platform.files;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.os.ProcessUser;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Finds out why a directory cannot hold scratch files. */
public final class ScratchPlaceCheck {
    private ScratchPlaceCheck() {}

    /** Makes an attempt, because a deleted directory that is still mounted looks writable. */
    public static Optional<Problem> findObstacle(Path place) {
        try {
            ScratchDirectory.in(place).close();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(explain(place, e));
        }
    }

    /** Explains a failure of {@link ScratchDirectory#in}. */
    public static Problem explain(Path place, IOException failure) {
        if (failure instanceof NoSuchFileException && Files.isDirectory(place)) {
            return new Problem(
                    "the private " + place + " of this service (PrivateTmp) was deleted",
                    Fix.of(
                            "restart periodic mode, which then gets a new directory",
                            ExternalCommand.RESTART_PERIODIC_MODE.here()));
        }
        return new Problem(
                place + " is not writable: " + FileErrors.reason(failure),
                Fix.of("make sure that the user " + ProcessUser.name() + " can create files there"));
    }
}
