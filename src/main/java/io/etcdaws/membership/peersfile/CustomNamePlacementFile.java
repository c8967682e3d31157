package io.etcdaws.membership.peersfile;

import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.CustomNamePlacements.Place;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Keeps the {@link CustomNamePlacements} beside the peers file, as lines: {@code CLUSTER MEMBER INSTANCE HOST}. */
public final class CustomNamePlacementFile {
    private final NoteFile file;

    public CustomNamePlacementFile(Path peersFile) {
        this.file = NoteFile.beside(peersFile, ".instances");
    }

    public CustomNamePlacements read() {
        return switch (file.read(CustomNamePlacementFile::parse)) {
            case Known(var placements) -> placements;
            // A member without a placement is not removed.
            case Absent(), Unreadable<?> _ -> CustomNamePlacements.NONE;
        };
    }

    private static CustomNamePlacements parse(String text) {
        Map<Identity, Place> places = new HashMap<>();
        text.lines()
                .map(line -> line.split(" ", 5))
                .forEach(words -> places.put(
                        new Identity(MemberId.parseHex(words[1]), ClusterId.parseHex(words[0])),
                        new Place(new InstanceId(words[2]), HostAddress.parse(words[3]))));
        return new CustomNamePlacements(places);
    }

    public void write(CustomNamePlacements placements) throws IOException {
        Set<String> lines = new TreeSet<>();
        placements
                .places()
                .forEach((ids, place) -> lines.add(
                        ids.cluster() + " " + ids.member() + " " + place.instance() + " " + place.host() + "\n"));
        file.write(String.join("", lines));
    }
}
