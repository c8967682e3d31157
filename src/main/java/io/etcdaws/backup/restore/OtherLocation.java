package io.etcdaws.backup.restore;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.restore.Candidate;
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
record OtherLocation(RestorePorts ports, Workspace workspace, URI url, Restore.Request request) {
    private static final String DATA = ".db.gz";

    FoundSource find() throws IOException, CommandFailed {
        BackupUrl backup = new BackupUrl(url, ports.stores()::store);
        Optional<SnapshotStore> parent = backup.parent();
        if (parent.isPresent()) {
            String last = Objects.requireNonNull(
                            URI.create("file:///" + backup.lastPart()).getPath())
                    .substring(1);
            for (String name : List.of(last, last + DATA)) {
                if (parent.get().has(name)) {
                    return FoundSource.alone(file(parent.get(), name), request);
                }
            }
        }
        return in(backup.group());
    }

    private Source file(SnapshotStore store, String name) throws CommandFailed {
        if (!request.until().isLatest()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "--at and --revision cannot be used, because " + url
                            + " is one snapshot. Name its group instead: the URL without /CLUSTER/TIME");
        }
        return Source.file(url.toString(), ports.machine().now(), () -> store.open(name));
    }

    private FoundSource in(StoredGroup group) throws IOException, CommandFailed {
        Backup backup = new Backup(Snapshots.of(group.store(), group.name()));
        ReplaySources all = new ReplaySources(ports.operator(), workspace, backup, request.until());
        if (request.trustsAnySnapshot()) {
            all.recoverNewest();
        }
        backup.absentChanges().ifPresent(ports.operator()::warn);
        List<Source> stored = Source.allIn(backup);
        KnownData known = new KnownData(
                stored.stream().map(Source::candidate).toList(), backup.unreadable(), backup.unlisted(), List.of());
        Moment moment = stored.isEmpty()
                ? request.until()
                : backup.resolve(request.until(), ports.machine().now(), Optional.empty(), ports.operator()::say);
        Adviser adviser = new Adviser(request, Optional.of(all.upTo(moment)), Optional.empty());
        Source snapshot = DataChoice.latestOfAnotherGroup(known.candidates(), moment)
                .flatMap(chosen -> stored.stream()
                        .filter(it -> it.candidate().equals(chosen))
                        .findFirst())
                .orElseThrow(() -> noSnapshot(group, known, adviser));
        Source source = all.upTo(moment).addTo(snapshot.candidate()).orElse(snapshot);
        Candidate data = source.reached();
        Optional<String> doubt = known.whyHiddenMayBeLater(data, request.until().time(), Optional.empty())
                .filter(why -> !request.trustsAnySnapshot())
                .or(() -> DataChoice.suspectOfAnotherGroup(known.candidates(), data, moment));
        if (doubt.isPresent()) {
            throw adviser.refusal(ExitCode.REFUSED, doubt.get(), Optional.of(data));
        }
        return new FoundSource(source.as(source.candidate().ofGroup(group.name())), adviser);
    }

    private CommandFailed noSnapshot(StoredGroup group, KnownData known, Adviser adviser) {
        Moment until = request.until();
        String before = until.isLatest()
                ? ""
                : " from before " + until.time().map(Instant::toString).orElse("that revision");
        return known.whyIncomplete()
                .map(why -> adviser.refusal(
                        ExitCode.REFUSED,
                        "found no snapshot to restore at " + url + ", because etcd-aws " + why,
                        Optional.empty()))
                .orElseGet(() -> new CommandFailed(
                        ExitCode.CONFIGURATION,
                        "there is no snapshot at " + url + before + ". See: etcd-aws snapshot list --from "
                                + Shell.quote(group.toString())));
    }
}
