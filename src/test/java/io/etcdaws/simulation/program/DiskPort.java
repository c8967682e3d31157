package io.etcdaws.simulation.program;

import io.etcdaws.membership.peersfile.PeersFile;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.rules.data.DataDamageRules;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.ForcedStartNote;
import io.etcdaws.model.etcd.FreeDiskSpace;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.StartFaults;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** Connects one copy of the program to its machine's disk. */
record DiskPort(Simulation world, Program program) implements PeersFile, LocalFiles {
    private static final long EARLY = 60_000;

    @Override
    public boolean write(String text) throws IOException {
        SimulatedInstance machine = program.machine;
        if (!program.countCall() || machine.fileUnwritable) {
            throw new IOException("the disk is full");
        }
        if (text.equals(machine.peersFile)) {
            return false;
        }
        machine.peersFile = text;
        world.note(machine.id.value(), "writes " + text.replace("\n", " | "));
        world.each(invariant -> invariant.wrote(program, text));
        if (!world.plan.decidesStarts()) {
            world.startEtcdLater(machine);
        }
        program.countCall();
        return true;
    }

    @Override
    public void checkWritable() throws IOException {
        program.countCall();
        if (program.machine.fileUnwritable) {
            throw new IOException("the disk is full");
        }
    }

    @Override
    public Optional<String> content() {
        return Optional.ofNullable(program.machine.peersFile);
    }

    @Override
    public Contents read() {
        return inspect();
    }

    @Override
    public Contents inspect() {
        program.countCall();
        SimulatedInstance machine = program.machine;

        Optional<InstanceId> hardware = world.plan.seed() % 2 == 0 ? Optional.of(machine.id) : Optional.empty();
        boolean fits = content().filter(program::fitsSettings).isPresent();
        return new Contents(
                data(machine),
                content(),
                fits,
                hardware,
                justStarted(),
                machine.etcd != null,
                Optional.empty(),
                nextStart(machine)
                        .with(world.handWork.configFileOf(machine))
                        .withNote(machine.forcedStartNote.map(cluster ->
                                new ForcedStartNote(Optional.of(cluster), "/etc/sysconfig/etcd-peers.forced"))),
                machine.placements,
                Set.of(machine.address));
    }

    private static NextEtcdStart nextStart(SimulatedInstance machine) {
        return machine.etcdVariables.isEmpty()
                ? NextEtcdStart.UNKNOWN
                : NextEtcdStart.of(EtcdOptions.of(List.of(), machine.etcdVariables, true), 0);
    }

    private DataDirectory data(SimulatedInstance machine) {
        DataDisk disk = machine.data;
        if (!world.plan.dataSeen()) {
            return DataDirectory.UNKNOWN;
        }
        if (disk == null || disk.movedAway) {
            return DataDirectory.EMPTY;
        }
        DataDirectory data = DataDirectory.of(disk.self, disk.cluster).differing(disk.notedAsDiffering);
        return disk.writtenOn == null ? data : data.writtenOn(disk.writtenOn);
    }

    @Override
    public boolean hasShortLog() {
        return stopped().filter(StoppedMemberData::hasShortLog).isPresent();
    }

    private Optional<StoppedMemberData> stopped() {
        return Optional.ofNullable(program.machine.data)
                .filter(data -> world.plan.dataSeen() && program.machine.etcd == null && !data.movedAway)
                .map(data -> new StoppedMemberData(
                        new Identity(data.self, data.cluster),
                        data.lastIndex(),
                        data.applied == null ? 0 : data.applied.index(),
                        world.plan.seed() % 2 == 0 ? world.plan.version().text : "",
                        false,
                        Optional.ofNullable(program.machine.notedEntry.get(new Identity(data.self, data.cluster)))
                                .map(entry -> new StoppedMemberData.Noted(entry, "/etc/sysconfig/etcd-peers.entry"))));
    }

    private boolean justStarted() {
        return world.time.now() - program.machine.allowedAt < EARLY;
    }

    @Override
    public void tryData() {
        SimulatedInstance machine = program.machine;
        machine.trial = stopped()
                .filter(data -> justStarted() && machine.startedWith == machine.data)
                .map(data -> new StartFaults(world).trial(machine, data));
    }

    @Override
    public StoppedEtcdExamination examine() {
        SimulatedInstance machine = program.machine;
        Optional<TrialStartResult> trial =
                stopped().filter(data -> machine.startedWith == machine.data).flatMap(data -> machine.trial);
        // Only periodic mode may read the journal.
        Optional<String> error =
                machine.etcdError.filter(it -> program.isPeriodic() && machine.etcd == null && justStarted());
        long rebuilds = machine.rebuilt.stream()
                .filter(member -> !machine.hasDataOf(member))
                .count();
        return new StoppedEtcdExamination(
                stopped().flatMap(data -> DataDamageRules.find(data, trial, error)),
                error,
                machine.fileUnwritable ? Optional.empty() : Optional.of(new FreeDiskSpace(Long.MAX_VALUE, true)),
                hasShortLog(),
                stopped().flatMap(StoppedMemberData::rolledBackFrom),
                trial,
                new StoppedEtcdExamination.Notes(
                        (int) rebuilds,
                        machine.allowedAt >= machine.bootedAt,
                        machine.notedEntry.keySet().stream().findFirst(),
                        machine.confirmedAt
                                .filter(at -> Duration.between(at, wallClock())
                                                .abs()
                                                .compareTo(StoppedEtcdExamination.CONFIRMATION_COUNTS_FOR)
                                        < 0)
                                .isPresent(),
                        !program.isPeriodic() && !machine.periodic().isEmpty()));
    }

    private Instant wallClock() {
        return world.time.instant().plusMillis(program.machine.wallAhead);
    }

    @Override
    public OptionalLong stoppedRevision(ClusterId cluster) {
        SimulatedInstance machine = program.machine;
        return machine.etcd != null || !world.plan.dataSeen()
                ? OptionalLong.empty()
                : OptionalLong.of(Stream.concat(
                                Stream.ofNullable(machine.data),
                                machine.setAside.stream().reduce((earlier, later) -> later).stream())
                        .filter(it -> it.cluster.equals(cluster) && !it.damaged && !it.movedAway)
                        .mapToLong(it -> keysOf(it).revision())
                        .max()
                        .orElse(0));
    }

    @Override
    public MemberSnapshot stoppedSnapshot() throws IOException {
        DataDisk data = program.machine.data;
        if (data == null || stopped().isEmpty() || data.damaged) {
            throw new IOException("the database is in use, or damaged");
        }
        byte[] image = new DatabaseImage(keysOf(data), data.wrongValues).toBytes();
        return new MemberSnapshot(
                        data.cluster,
                        data.self,
                        data.members(),
                        world.etcd.version.text,
                        keysOf(data).revision(),
                        new ByteArrayInputStream(image))
                .timed(Optional.empty(), wallClock());
    }

    private static Keys keysOf(DataDisk data) {
        var applied = data.hasShortLog() ? data.applied : data.committed;
        return applied == null ? Keys.EMPTY : applied.state().keys();
    }

    @Override
    public void recordRebuild(MemberId member) throws IOException {
        if (!program.countCall() || program.machine.fileUnwritable) {
            throw new IOException("the disk is full");
        }
        program.machine.rebuilt.add(member);
    }

    @Override
    public boolean tryLock() {
        SimulatedInstance machine = program.machine;
        if (machine.lockedBy == null && machine.lockedByRestore == null && program.alive()) {
            machine.lockedBy = program;
        }
        return machine.lockedBy == program;
    }

    @Override
    public void unlock() {
        program.unlock();
    }

    @Override
    public void claim(InstanceId instance) {
        DataDisk disk = program.machine.data;
        if (disk != null && program.countCall()) {
            disk.writtenOn = instance;
        }
    }

    @Override
    public void store(CustomNamePlacements placements) {
        if (program.countCall() && !program.machine.fileUnwritable) {
            program.machine.placements = placements;
        }
    }

    @Override
    public void recordConfirmation() {
        if (program.countCall() && !program.machine.fileUnwritable) {
            program.machine.confirmedAt = Optional.of(wallClock());
        }
    }

    @Override
    public void noteForcedStart(ClusterId cluster) {
        if (program.countCall() && !program.machine.fileUnwritable) {
            world.note(program.machine.id.value(), "notes the forced start");
            program.machine.forcedStartNote = Optional.of(cluster);
        }
    }

    @Override
    public void forgetForcedStart() {
        if (program.countCall()) {
            world.note(program.machine.id.value(), "forgets the forced start");
            program.machine.forcedStartNote = Optional.empty();
        }
    }

    @Override
    public void allowStart() {
        SimulatedInstance machine = program.machine;
        machine.allowedAt = world.time.now();
        if (data(machine).isEmpty()) {
            machine.notedEntry = Map.of();
        }
        if (machine.etcd == null && machine.startedWith != machine.data) {
            machine.startedWith = machine.data;
            machine.trial = Optional.empty();
        }
    }

    @Override
    public boolean endEtcd() {
        if (program.countCall()) {
            world.endEtcd(program.machine);
        }
        return program.machine.etcd == null;
    }

    @Override
    public String setAside() throws IOException {
        if (program.machine.etcd != null || !program.countCall()) {
            throw new IOException("an etcd has it open");
        }
        world.note(program.machine.id.value(), "sets the old data aside");
        world.each(invariant -> invariant.setsAside(program.machine));
        Optional.ofNullable(program.machine.data).ifPresent(program.machine.setAside::add);
        program.machine.data = null;
        return "member.old";
    }
}
