package io.etcdaws.backup.restore;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.restore.ArrivedFiles;
import io.etcdaws.backup.rules.restore.Candidate;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the data that a URL names: a file, a snapshot's id below its group, a group, or a location that holds one group. */
record OtherLocation(RestorePorts ports, Workspace workspace, URI url, Restore.Request request) {
    private static final String DATA = ".db.gz";
    private static final String MAY_ARRIVE = ". If this backup is a copy, more files may still arrive";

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
        backup.absentChanges().ifPresent(ports.operator()::warn);
        Moment moment = backup.catalog().readable().isEmpty()
                ? request.until()
                : backup.resolve(request.until(), ports.machine().now(), Optional.empty(), ports.operator()::say);
        ReplaySources sources = new ReplaySources(ports.operator(), workspace, backup, moment);
        Adviser adviser = new Adviser(request, Optional.of(sources), Optional.empty());
        ArrivedFiles arrived = sources.arrived();

        Optional<Source> described = arrived.base().isEmpty()
                ? Optional.empty()
                : Optional.of(continued(sources, arrived.base().get()));
        // Only its description says when a snapshot was taken.
        Optional<Candidate> undescribed = moment.time().isPresent()
                ? Optional.empty()
                : sources.recoverNewest().filter(it -> arrived.prefers(it, described.map(Source::reached)));
        Candidate base = undescribed.or(arrived::base).orElseThrow(() -> noSnapshot(group, arrived, adviser));
        Source source = undescribed.isPresent() ? continued(sources, base) : described.orElseThrow();

        List<String> doubts = new ArrayList<>(
                (undescribed.isPresent() ? sources.arrived() : arrived).signsOfLaterData(source.reached()));
        undescribed.map(arrived::doubtAboutUndescribed).ifPresent(doubts::add);
        // A file that is there but cannot be read is not late. Only an exact revision passes over it.
        boolean unread = backup.catalog().problem().isPresent()
                && arrived.known()
                        .whyHiddenMayBeLater(source.reached(), moment.time(), Optional.empty())
                        .isPresent();
        boolean accepted = unread ? request.trustsAnySnapshot() : request.acceptsLoss();
        if (!doubts.isEmpty() && !accepted) {
            throw adviser.refusal(
                    ExitCode.REFUSED, String.join(". Also, ", doubts) + MAY_ARRIVE, Optional.of(source.reached()));
        }
        List<String> notes = Stream.concat(
                        doubts.stream().map(it -> "Note that " + it), arrived.warningAbout(base).stream())
                .toList();
        return new FoundSource(source.as(source.candidate().ofGroup(group.name())), adviser, notes);
    }

    private static Source continued(ReplaySources sources, Candidate snapshot) throws IOException {
        return sources.addTo(snapshot).orElse(sources.sourceOf(snapshot));
    }

    private CommandFailed noSnapshot(StoredGroup group, ArrivedFiles arrived, Adviser adviser) {
        Moment until = arrived.until();
        String ofCluster = until.cluster().map(it -> " of cluster " + it).orElse("");
        String before = until.isLatest()
                ? ""
                : " from before " + until.time().map(Instant::toString).orElse("that revision");
        return arrived.whyIncomplete()
                .map(why -> adviser.refusal(
                        ExitCode.REFUSED,
                        "found no snapshot to restore at " + url + ", because etcd-aws " + why + MAY_ARRIVE,
                        Optional.empty()))
                .orElseGet(() -> new CommandFailed(
                        ExitCode.CONFIGURATION,
                        "there is no snapshot" + ofCluster + " at " + url + before
                                + ". See: etcd-aws snapshot list --from " + Shell.quote(group.toString())));
    }
}
