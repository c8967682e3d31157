package io.etcdaws.simulation.program;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.datadir.RestoreTargetData;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.Keys;
import io.etcdaws.simulation.etcd.MemberFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Shows a machine's modelled data to one restore as files, and turns the files that it puts in place into modelled data. */
final class RestoreDisk implements RestoreTargetData {
    final Path directory;
    private final Simulation world;
    private final SimulatedInstance machine;
    private final Runnable step;
    private final Consumer<DataDisk> placing;
    private final Map<Path, List<Object>> shown = new HashMap<>();

    /** The process may be killed in {@code step}. */
    RestoreDisk(Simulation world, SimulatedInstance machine, Runnable step, Consumer<DataDisk> placing)
            throws IOException {
        this.world = world;
        this.machine = machine;
        this.step = step;
        this.placing = placing;
        this.directory = machine.files == null ? world.files.newDirectory() : machine.files;
        machine.files = directory;
    }

    /** Brings the files up to date. */
    void show() {
        try {
            show(MemberFiles.in(directory), machine.data);
            for (int number = 0; number < machine.setAside.size(); number++) {
                show(new MemberFiles(old(number)), machine.setAside.get(number));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void show(MemberFiles files, @Nullable DataDisk data) throws IOException {
        Entry applied = data == null ? null : data.hasShortLog() ? data.applied : data.committed;
        Keys keys = applied == null ? Keys.EMPTY : applied.state().keys();
        List<Object> state = data == null
                ? List.of()
                : List.of(data, keys, data.tail(), data.damaged, data.wrongValues, data.notedAsDiffering);
        if (state.equals(shown.put(files.directory(), state))) {
            return;
        }
        ScratchDirectory.deleteTree(files.directory());
        if (data != null) {
            files.create(
                    data.self,
                    data.cluster,
                    new DatabaseImage(keys, data.wrongValues, data.tailFollows()),
                    data.tail());
            if (data.damaged) {
                Files.write(files.database(), new byte[512]);
            }
            if (data.notedAsDiffering) {
                Files.createFile(files.directory().resolve("etcd-aws-differs"));
            }
            touch(files.database());
        }
    }

    private void touch(Path file) throws IOException {
        Files.setLastModifiedTime(file, FileTime.from(world.time.instant().plusMillis(machine.wallAhead)));
    }

    private Path old(int number) {
        return directory.resolve("member.old-" + (1000 + number));
    }

    @Override
    public boolean isInUse() {
        return machine.etcd != null;
    }

    @Override
    public Path logDirectory() {
        return directory.resolve("member/wal");
    }

    @Override
    public boolean endEtcd() {
        step.run();
        world.endEtcd(machine);
        return true;
    }

    @Override
    public boolean exists() {
        return Files.exists(MemberFiles.in(directory).directory());
    }

    @Override
    public Path placeForOld(Instant now) {
        return old(machine.setAside.size());
    }

    @Override
    public void moveLogIntoPlace() {}

    @Override
    public void setAside(Path kept) {
        step.run();
        machine.setAside.add(Objects.requireNonNull(machine.data));
        machine.data = null;
        show();
    }

    @Override
    public void adopt(Path prepared) throws IOException {
        step.run();
        if (machine.data != null) {
            throw new IOException("an etcd has started meanwhile");
        }
        int last = machine.setAside.size() - 1;
        machine.data = prepared.equals(old(last)) ? machine.setAside.remove(last) : restored(new MemberFiles(prepared));
        ScratchDirectory.deleteTree(prepared);
    }

    @Override
    public void claim(InstanceId instance) {
        Objects.requireNonNull(machine.data).writtenOn = instance;
    }

    /** The data of a new cluster of one, which has served before. */
    private DataDisk restored(MemberFiles files) throws IOException {
        DatabaseImage image = files.read();
        ClusterState state = files.restoredState().withKeys(image.keys());
        DataDisk data = new DataDisk(
                state.cluster(),
                state.members().getFirst().id(),
                List.of(),
                world.etcd.root(state).then(1, same -> same));
        data.wrongValues = image.wrongValues();
        world.recoveries.placed(data, machine);
        placing.accept(data);
        return data;
    }
}
