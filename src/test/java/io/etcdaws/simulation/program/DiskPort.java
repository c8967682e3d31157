package io.etcdaws.simulation.program;

import io.etcdaws.membership.peersfile.PeersFile;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.rules.data.DataDamageRules;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.FreeDiskSpace;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.NextEtcdStart.Reading;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.simulation.LocalReadFault;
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
        return Optional.ofNullable(program.machine.peersFile)
                .filter(_ -> !has(LocalReadFault.PEERS_FILE_FAILS))
                .map(text -> has(LocalReadFault.PEERS_FILE_IS_CUT_SHORT) ? text.substring(0, text.length() / 3) : text);
    }

    private boolean has(LocalReadFault fault) {
        return program.machine.readFaults.contains(fault);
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
        boolean untouched = !world.plan.dataSeen() || machine.directoryChanges == machine.changesAtFounding;
        boolean recent = world.time.now() - machine.foundedAt < EarlierStart.Founding.RECENT.toMillis();
        EarlierStart earlier = new EarlierStart(
                content().flatMap(program::parse),
                Set.of(machine.address),
                justStarted(),
                machine.etcd != null,
                noteOf(StartNote.Kind.FOUNDED)
                        .map(note -> new EarlierStart.Founding(
                                note, untouched && note.cluster().isPresent(), recent)),
                noteOf(StartNote.Kind.REFUSED));
        return new Contents(
                data(machine),
                content(),
                fits,
                hardware,
                earlier,
                Optional.empty(),
                nextStart(machine).with(world.handWork.configFileOf(machine)).withNote(noteOf(StartNote.Kind.FORCED)),
                machine.placements);
    }

    private Optional<StartNote> noteOf(StartNote.Kind kind) {
        return Optional.ofNullable(program.machine.startNotes.get(kind))
                .map(note ->
                        has(LocalReadFault.START_NOTES_FAIL) ? new StartNote(Optional.empty(), "", note.file()) : note);
    }

    private NextEtcdStart nextStart(SimulatedInstance machine) {
        if (has(LocalReadFault.UNIT_FAILS) || has(LocalReadFault.UNIT_IS_CUT_SHORT)) {
            return NextEtcdStart.UNKNOWN.with(has(LocalReadFault.UNIT_FAILS) ? Reading.NO_ANSWER : Reading.UNREAD_FILE);
        }
        EtcdOptions options = machine.etcdVariables.isEmpty()
                ? EtcdOptions.UNKNOWN
                : EtcdOptions.of(List.of(), machine.etcdVariables, true);
        return NextEtcdStart.of(options, 0).with(Reading.WHOLE_UNIT);
    }

    private DataDirectory data(SimulatedInstance machine) {
        DataDisk disk = machine.data;
        if (!world.plan.dataSeen() || has(LocalReadFault.DATA_FAILS)) {
            return DataDirectory.UNKNOWN;
        }
        if (disk == null || disk.movedAway) {
            return DataDirectory.EMPTY;
        }
        if (has(LocalReadFault.DATA_IS_CUT_SHORT)) {
            return DataDirectory.UNIDENTIFIED;
        }
        DataDirectory data = DataDirectory.of(disk.self, disk.cluster).differing(disk.notedAsDiffering);
        if (has(LocalReadFault.OWNER_NOTE_FAILS)) {
            return data.withUnreadableNote("cannot be read");
        }
        return disk.writtenOn == null ? data : data.writtenOn(disk.writtenOn);
    }

    @Override
    public Optional<StoppedMemberData> stoppedData() {
        return stopped();
    }

    private Optional<StoppedMemberData> stopped() {
        return Optional.ofNullable(program.machine.data)
                .filter(_ -> program.machine.etcd == null
                        && data(program.machine).identity().isPresent())
                .map(data -> new StoppedMemberData(
                        new Identity(data.self, data.cluster),
                        data.lastIndex(),
                        data.applied == null ? 0 : data.applied.index(),
                        world.plan.seed() % 2 == 0 ? world.plan.version().text : "",
                        false,
                        noted(data)));
    }

    private Optional<StoppedMemberData.Noted> noted(DataDisk data) {
        SimulatedInstance machine = program.machine;
        Long entry = machine.notedEntry.get(new Identity(data.self, data.cluster));
        boolean moved = machine.notedVolume != 0
                && (machine.notedVolume != machine.volume || has(LocalReadFault.VOLUME_ID_FAILS));
        boolean unread = entry != null && has(LocalReadFault.ENTRY_NOTE_FAILS);
        return entry == null && !moved
                ? Optional.empty()
                : Optional.of(new StoppedMemberData.Noted(
                        entry == null || unread ? 0 : entry,
                        Optional.of(unread ? "the note cannot be read" : "it is no longer on its volume")
                                .filter(_ -> moved || unread)));
    }

    private boolean justStarted() {
        return world.time.now() - program.machine.allowedAt < EARLY;
    }

    @Override
    public void tryData() {
        SimulatedInstance machine = program.machine;
        machine.trial = stopped()
                .filter(_ -> justStarted() && machine.startedWith == machine.data)
                .map(data -> new StartFaults(world).trial(machine, data));
    }

    @Override
    public StoppedEtcdExamination examine() {
        SimulatedInstance machine = program.machine;
        Optional<TrialStartResult> trial =
                stopped().filter(_ -> machine.startedWith == machine.data).flatMap(_ -> machine.trial);
        // Only periodic mode may read the journal.
        Optional<String> error =
                machine.etcdError.filter(_ -> program.isPeriodic() && machine.etcd == null && justStarted());
        long rebuilds = machine.rebuilt.stream()
                .filter(member -> !machine.hasDataOf(member))
                .count();
        return new StoppedEtcdExamination(
                stopped().flatMap(data -> DataDamageRules.find(data, trial, error)),
                error,
                machine.fileUnwritable ? Optional.empty() : Optional.of(new FreeDiskSpace(Long.MAX_VALUE, true)),
                stopped().filter(StoppedMemberData::hasShortLog).isPresent(),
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
                        !program.isPeriodic() && !machine.periodic().isEmpty()),
                stopped().stream().mapToLong(StoppedMemberData::logged).findFirst());
    }

    private Instant wallClock() {
        return world.time.instant().plusMillis(program.machine.wallAhead);
    }

    @Override
    public Optional<StoppedRevision> stoppedRevision(ClusterId cluster) {
        SimulatedInstance machine = program.machine;
        return machine.etcd != null || !world.plan.dataSeen()
                ? Optional.empty()
                : Optional.of(Stream.concat(
                                Stream.ofNullable(machine.data),
                                machine.setAside.stream().reduce((_, later) -> later).stream())
                        .filter(it -> it.cluster.equals(cluster) && !it.damaged && !it.movedAway)
                        .map(DiskPort::revisionOf)
                        .reduce(StoppedRevision.NONE, StoppedRevision::orLater));
    }

    private static StoppedRevision revisionOf(DataDisk data) {
        long saved = keysOf(data).revision();
        long writes = data.tail().stream().filter(it -> !it.changes().isEmpty()).count();
        int term = data.last == null || data.hasShortLog() ? 0 : data.last.term();
        return new StoppedRevision(saved, saved + writes, new LogPosition(term, data.highestIndex()));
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
    public void note(StartNote.Kind kind, ClusterId cluster, String detail) {
        if (program.countCall() && !program.machine.fileUnwritable) {
            String name = ObservationText.name(kind);
            world.note(program.machine.id.value(), "notes the " + name + " start");
            program.machine.startNotes.put(
                    kind, new StartNote(Optional.of(cluster), detail, "/etc/sysconfig/etcd-peers." + name));
        }
    }

    @Override
    public void noteFounding(InstanceId instance, ClusterId cluster) throws IOException {
        note(StartNote.Kind.FOUNDED, cluster, "");
        program.machine.hasLostFounding = false;
        if (program.machine.fileUnwritable) {
            throw new IOException("No space left on device");
        }
        if (program.alive()) {
            program.machine.foundedAt = world.time.now();
            program.machine.changesAtFounding = program.machine.directoryChanges;
        }
    }

    @Override
    public void forget(StartNote.Kind kind) {
        if (program.countCall()) {
            world.note(program.machine.id.value(), "forgets the " + ObservationText.name(kind) + " start");
            program.machine.startNotes.remove(kind);
        }
    }

    @Override
    public void allowStart() {
        SimulatedInstance machine = program.machine;
        machine.allowedAt = world.time.now();
        stopped()
                .filter(data ->
                        data.noted().flatMap(StoppedMemberData.Noted::doubt).isPresent())
                .ifPresent(data -> machine.notedEntry = Map.of(
                        data.of(),
                        Math.max(data.logged() + 1, data.noted().orElseThrow().entry())));
        if (data(machine).isEmpty()) {
            machine.notedEntry = Map.of();
        }
        if ((data(machine).isEmpty() || stopped().isPresent()) && !has(LocalReadFault.VOLUME_ID_FAILS)) {
            machine.notedVolume = machine.volume;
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
