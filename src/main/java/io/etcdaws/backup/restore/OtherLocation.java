package io.etcdaws.backup.restore;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.restore.DataChoice;
import io.etcdaws.backup.rules.restore.KnownData;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.snapshot.BackupUrl;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.backup.snapshot.StoredGroup;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.Shell;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Finds the data that a URL names: a file, a snapshot's id below its group, a group, or a location that holds one group. */
record OtherLocation(RestorePorts ports, Workspace workspace, URI url, Moment until) {
    private static final String DATA = ".db.gz";

    Source find() throws IOException, CommandFailed {
        BackupUrl backup = new BackupUrl(url, ports.stores()::store);
        Optional<SnapshotStore> parent = backup.parent();
        if (parent.isPresent()) {
            String last = Objects.requireNonNull(
                            URI.create("file:///" + backup.lastPart()).getPath())
                    .substring(1);
            for (String name : List.of(last, last + DATA)) {
                if (parent.get().has(name)) {
                    return file(parent.get(), name);
                }
            }
        }
        return in(backup.group());
    }

    private Source file(SnapshotStore store, String name) throws CommandFailed {
        if (!until.isLatest()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "--at and --revision cannot be used, because " + url
                            + " is one snapshot. Name its group instead: the URL without /CLUSTER/TIME");
        }
        return Source.file(url.toString(), ports.machine().now(), () -> store.open(name));
    }

    private Source in(StoredGroup group) throws IOException, CommandFailed {
        Optional<Source> latest = latest(group.store(), group.name());
        return latest.orElseThrow(() -> new CommandFailed(
                ExitCode.CONFIGURATION,
                "there is no snapshot at " + url
                        + (until.isLatest()
                                ? ""
                                : " from before "
                                        + until.time().map(Instant::toString).orElse("that revision"))
                        + ". See: etcd-aws snapshot list --from " + Shell.quote(group.toString())));
    }

    private Optional<Source> latest(SnapshotStore store, String group) throws IOException, CommandFailed {
        Backup backup = new Backup(Snapshots.of(store, group));
        backup.absentChanges().ifPresent(ports.operator()::warn);
        List<Source> stored = Source.allIn(backup);
        KnownData known = new KnownData(
                stored.stream().map(Source::candidate).toList(), backup.unreadable(), backup.unlisted(), List.of());
        Moment moment = stored.isEmpty()
                ? until
                : backup.resolve(until, ports.machine().now(), Optional.empty(), ports.operator()::say);
        Optional<Source> latest = DataChoice.latestOfAnotherGroup(known.candidates(), moment)
                .flatMap(chosen -> stored.stream()
                        .filter(it -> it.candidate().equals(chosen))
                        .findFirst());
        if (latest.isEmpty() && known.whyIncomplete().isPresent()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "found no snapshot to restore at " + url + ", because etcd-aws "
                            + known.whyIncomplete().get());
        }
        Optional<String> doubt =
                latest.flatMap(it -> known.whyHiddenMayBeLater(it.candidate(), until.time(), Optional.empty())
                        .or(() -> DataChoice.suspectOfAnotherGroup(known.candidates(), it.candidate(), moment)));
        if (doubt.isPresent()) {
            String older = Shell.quote(backup + latest.orElseThrow().candidate().name());
            throw new CommandFailed(
                    ExitCode.REFUSED, doubt.get() + ". To restore older data, run: etcd-aws snapshot restore " + older);
        }
        if (latest.isEmpty()) {
            return latest;
        }
        Source source = new ReplaySources(ports.operator(), workspace, backup, moment)
                .addTo(latest.get().candidate())
                .orElse(latest.get());
        return Optional.of(source.as(source.candidate().ofGroup(group)));
    }
}
