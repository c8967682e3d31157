package io.etcdaws.restore;

import io.etcdaws.model.Address;
import io.etcdaws.model.ClusterId;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Instance;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.MemberWithData;
import io.etcdaws.model.PeerUrl;
import io.etcdaws.model.Shell;
import io.etcdaws.model.SnapshotId;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.restore.Source.Kind;
import io.etcdaws.rules.backup.DataVersion;
import io.etcdaws.snapshot.Catalog;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Finds the data to restore, and shows the operator what would be lost with it. */
record Sources(Site site, EtcdTool tool, RestoredData data, Restore.Request request) {
    private static final String LATEST = "latest";
    private static final String STANDARD_INPUT = "-";

    /** The data to restore. Shows the operator what it is, and what is newer. */
    RestorePlan.Begin choose(Observation seen) throws CommandFailed, IOException {
        List<String> lines = new ArrayList<>();
        Optional<ClusterTag> tag = seen.group().clusterTag();
        Optional<Source> own = own(seen);
        Source source = find(seen, own, lines);
        lines.add("Data to restore: " + source);
        if (source.version().cluster().isEmpty()) {
            lines.add("The file does not say which cluster it is from; check that it is the right one");
        }
        if (source.kind() == Kind.OWN_DATABASE && !data.isInUse()) {
            lines.add(
                    "etcd does not run here. If it was killed, the last writes before that may be missing. To include them, let etcd"
                            + " start first: systemctl start etcd");
        }
        own.filter(it -> it.version().isNewerThan(source.version(), tag))
                .ifPresent(newer -> lines.add("Later changes that will be lost: " + newer));
        if (!tool.raisesRevisions()) {
            lines.add(
                    "etcd's tool is older than 3.4.27 or 3.5.10, so clients that watch keys do not notice the restore: restart them after it");
        }
        compare(source, seen, lines);
        return new RestorePlan.Begin(source, seen.group().name(), lines);
    }

    /** Reports which other nodes have later changes, or may have. */
    private void compare(Source source, Observation seen, List<String> lines) {
        List<String> unknown = new ArrayList<>();
        for (Instance instance : seen.group().instances()) {
            if (instance.id().equals(seen.self().id()) || instance.state().terminal()) {
                continue;
            }
            OptionalLong revision = instance.address()
                    .filter(address -> seen.peers().get(address) instanceof MemberWithData)
                    .map(site::revision)
                    .orElse(OptionalLong.empty());
            if (revision.isEmpty()) {
                unknown.add(instance.id().toString());
            } else if (revision.getAsLong() > source.version().revision()) {
                lines.add("Later changes that will be lost: the data on " + instance.id() + " (revision "
                        + revision.getAsLong() + "). To keep them, restore on that node");
            }
        }
        if (!unknown.isEmpty()) {
            lines.add("Cannot read the revision of the data on " + String.join(", ", unknown)
                    + ". If it may have later changes, start its etcd first");
        }
    }

    private Source find(Observation seen, Optional<Source> own, List<String> lines) throws CommandFailed, IOException {
        String wanted = request.source();
        if (wanted.equals(LATEST)) {
            return latest(seen, own, lines);
        }
        if (wanted.equals(STANDARD_INPUT)) {
            return file("standard input", received(System.in));
        }
        Optional<SnapshotId> id = SnapshotId.parse(wanted).filter(it -> !Files.exists(Path.of(wanted)));
        return id.isPresent()
                ? stored(id.get(), seen)
                        .orElseThrow(() -> new CommandFailed(
                                ExitCode.CONFIGURATION,
                                "there is no snapshot " + wanted + "; see etcd-aws snapshot list"))
                : file(wanted, Path.of(wanted).toAbsolutePath());
    }

    /** The latest snapshot, or this node's own data if that is newer and the operator does not want to go back in time. */
    private Source latest(Observation seen, Optional<Source> own, List<String> lines)
            throws CommandFailed, IOException {
        Optional<ClusterTag> tag = seen.group().clusterTag();
        Optional<Snapshots> snapshots = site.snapshots(seen);
        Catalog catalog = snapshots.isEmpty()
                ? new Catalog(List.of(), List.of())
                : snapshots.get().catalog();
        Optional<Source> stored = latestStored(catalog.readable(), tag);
        boolean goesBack = request.replace() || request.until().isPresent();
        Optional<Source> latest = own.map(it -> stored.map(it::withMembersOf).orElse(it))
                .filter(it -> !goesBack)
                .filter(it -> stored.filter(other -> !it.version().isNewerThan(other.version(), tag))
                        .isEmpty())
                .or(() -> stored);
        for (Catalog.Unreadable unreadable : catalog.unreadable()) {
            skipOrRefuse(unreadable, latest, tag, lines);
        }
        return latest.orElseThrow(() -> new CommandFailed(
                ExitCode.CONFIGURATION,
                "there is no data to restore: this node has none, and "
                        + (snapshots.isEmpty()
                                ? "snapshot.location is not set. Set it, or name a file"
                                : "no such snapshot is in snapshot.location")));
    }

    /** Only the operator may choose older data than the latest. */
    private void skipOrRefuse(
            Catalog.Unreadable unreadable, Optional<Source> latest, Optional<ClusterTag> tag, List<String> lines)
            throws CommandFailed {
        boolean tooLate = request.until().filter(unreadable.id().at()::isAfter).isPresent();
        if (tooLate
                || latest.filter(it -> !it.version().mayBeOlderThan(unreadable.id(), tag))
                        .isPresent()) {
            lines.add("Skipping a snapshot, because etcd-aws " + unreadable);
            return;
        }
        String other = latest.filter(it -> it.kind() == Kind.STORED)
                .map(it -> ". To restore older data, run: etcd-aws snapshot restore " + Shell.quote(it.name()))
                .orElse("");
        throw new CommandFailed(
                ExitCode.REFUSED,
                "snapshot " + unreadable.id() + " may be the latest, but etcd-aws " + unreadable + other);
    }

    private Optional<Source> latestStored(List<Snapshot> all, Optional<ClusterTag> tag) throws IOException {
        for (ClusterId cluster :
                DataVersion.newestFirst(all.stream().map(Snapshot::id).toList(), tag)) {
            Optional<Source> latest = Optional.empty();
            for (Snapshot snapshot : all) {
                latest =
                        snapshot.id().cluster().equals(cluster) ? later(latest, Optional.of(source(snapshot))) : latest;
            }
            if (latest.isPresent()) {
                return latest;
            }
        }
        return Optional.empty();
    }

    /** The one with the later changes, whatever the clocks said. */
    private Optional<Source> later(Optional<Source> one, Optional<Source> other) {
        return Stream.of(one, other)
                .flatMap(Optional::stream)
                .filter(it -> request.until().filter(it.version().at()::isAfter).isEmpty())
                .max(Comparator.comparingLong(it -> it.version().revision()));
    }

    private Optional<Source> stored(SnapshotId id, Observation seen) throws IOException {
        Optional<Snapshots> snapshots = site.snapshots(seen);
        Optional<Snapshot> found =
                snapshots.isEmpty() ? Optional.empty() : snapshots.get().find(id);
        return found.isEmpty() ? Optional.empty() : Optional.of(source(found.get()));
    }

    private Source source(Snapshot snapshot) throws IOException {
        SnapshotId id = snapshot.id();
        DataVersion version = new DataVersion(Optional.of(id.cluster()), snapshot.revision(), snapshot.takenAt());
        List<Address> members = snapshot.members().stream()
                .map(member -> PeerUrl.parse(member.peerUrl()).host())
                .toList();
        return new Source(id.toString(), data.fetchedFile(), Kind.STORED, version, members);
    }

    private Source file(String name, Path file) throws CommandFailed, IOException {
        if (!Files.isReadable(file)) {
            String user = System.getProperty("user.name");
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "user " + user + " cannot read " + file
                            + ". If the file exists, run: etcd-aws snapshot restore --yes - <"
                            + Shell.quote(file.toString()));
        }
        Kind kind = file.endsWith(RestoredData.DATABASE) ? Kind.DATABASE : Kind.SNAPSHOT;
        return onDisk(name, file, kind, Optional.empty(), revisionOf(file));
    }

    private long revisionOf(Path file) throws CommandFailed {
        try {
            return tool.revision(file);
        } catch (IOException e) {
            throw new CommandFailed(ExitCode.CONFIGURATION, file + " is not a complete snapshot: " + e.getMessage());
        }
    }

    private Path received(InputStream from) throws IOException {
        Path file = data.fetchedFile();
        Files.copy(from, file, StandardCopyOption.REPLACE_EXISTING);
        return file;
    }

    /** Makes the data of a source available on this node's disk. */
    void fetch(Source source, Observation seen) throws IOException {
        if (source.kind() == Kind.STORED) {
            Snapshots snapshots = site.snapshots(seen).orElseThrow();
            SnapshotId id = SnapshotId.parse(source.name()).orElseThrow();
            try (InputStream stored = snapshots.open(snapshots.find(id).orElseThrow())) {
                received(stored);
            }
        }
    }

    /** The data on this node's disk, also if it was set aside by a restore that was interrupted. */
    private Optional<Source> own(Observation seen) throws CommandFailed, IOException {
        List<Path> databases = data.databases();
        if (databases.isEmpty()) {
            return Optional.empty();
        }
        Path latest = databases.get(0);
        // While etcd runs, only it can read its database.
        OptionalLong revision =
                data.isInUse() ? site.revision(seen.self().address()) : OptionalLong.of(tool.revision(latest));
        if (revision.isEmpty()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "etcd runs on this node, but does not report its revision. Stop it, and run this again: systemctl stop etcd");
        }
        Kind kind = seen.dataDirectory().holdsData() ? Kind.OWN_DATABASE : Kind.DATABASE;
        Source own = onDisk("this node's own data", latest, kind, data.clusterOf(latest), revision.getAsLong());
        // An etcd that has never served leaves a database without a revision.
        return revision.getAsLong() == 0 ? Optional.empty() : Optional.of(own);
    }

    private static Source onDisk(String name, Path file, Kind kind, Optional<ClusterId> cluster, long revision)
            throws IOException {
        Instant written = Files.getLastModifiedTime(file).toInstant();
        return new Source(name, file, kind, new DataVersion(cluster, revision, written), List.of());
    }
}
