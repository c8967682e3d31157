package io.etcdaws.restore;

import io.etcdaws.model.Observation;
import io.etcdaws.model.Shell;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.rules.backup.DataChoice;
import io.etcdaws.rules.backup.KnownData;
import io.etcdaws.rules.backup.Moment;
import io.etcdaws.snapshot.SnapshotStore;
import io.etcdaws.snapshot.Snapshots;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the data that a URL names: a file, a snapshot's id below its group, a group, or a location that holds one group. */
record OtherLocation(Site site, Workspace workspace, Observation seen, URI url, Moment until) {
    private static final String DATA = ".db.gz";

    Source find() throws IOException, CommandFailed {
        String text = url.toString().replaceFirst("/+$", "");
        int slash = text.lastIndexOf('/');
        boolean isBucket = url.getScheme().equals("s3") && slash < "s3://".length();
        if (!isBucket) {
            SnapshotStore parent = site.store(URI.create(text.substring(0, slash + 1)), seen);
            String last = Objects.requireNonNull(
                            URI.create("file:///" + text.substring(slash + 1)).getPath())
                    .substring(1);
            List<String> names = parent.list(last);
            Optional<String> file =
                    Stream.of(last, last + DATA).filter(names::contains).findFirst();
            if (file.isPresent()) {
                return file(parent, file.get());
            }
            Optional<Source> ofGroup =
                    latest(parent, URLDecoder.decode(text.substring(slash + 1), StandardCharsets.UTF_8));
            if (ofGroup.isPresent()) {
                return ofGroup.get();
            }
        }
        return inLocation(site.store(url, seen), text);
    }

    private Source file(SnapshotStore store, String name) throws CommandFailed {
        if (!until.isLatest()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION, "--at and --revision cannot be used, because " + url + " is one snapshot");
        }
        return Source.file(url.toString(), seen.now(), () -> store.open(name));
    }

    private Source inLocation(SnapshotStore store, String text) throws IOException, CommandFailed {
        List<String> groups = Snapshots.groups(store);
        if (groups.size() > 1) {
            List<String> urls = groups.stream()
                    .map(it -> text + "/" + URLEncoder.encode(it, StandardCharsets.UTF_8))
                    .toList();
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    url + " has snapshots of several groups. Name one of them: " + String.join(", ", urls));
        }
        Optional<Source> latest = groups.isEmpty() ? Optional.empty() : latest(store, groups.get(0));
        return latest.orElseThrow(() -> new CommandFailed(
                ExitCode.CONFIGURATION,
                "there is no snapshot at " + url
                        + (until.isLatest()
                                ? ""
                                : " from before "
                                        + until.time().map(Instant::toString).orElse("that revision"))
                        + ". Name a file, or the snapshot.location of the other group followed by /GROUP"));
    }

    private Optional<Source> latest(SnapshotStore store, String group) throws IOException, CommandFailed {
        Snapshots snapshots = Snapshots.of(store, group);
        StoredSources stored = StoredSources.in(snapshots);
        KnownData known = stored.known();
        Optional<Source> latest = DataChoice.latestOfAnotherGroup(known.candidates(), until)
                .flatMap(chosen -> stored.readable().stream()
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
                        .or(() -> DataChoice.suspectOfAnotherGroup(known.candidates(), it.candidate(), until)));
        if (doubt.isPresent()) {
            String older =
                    Shell.quote(snapshots + latest.orElseThrow().candidate().name());
            throw new CommandFailed(
                    ExitCode.REFUSED, doubt.get() + ". To restore older data, run: etcd-aws snapshot restore " + older);
        }
        if (latest.isEmpty()) {
            return latest;
        }
        Source source = new ReplaySources(site, workspace, snapshots, stored.readable(), until)
                .addTo(latest.get().candidate())
                .orElse(latest.get());
        return Optional.of(source.as(source.candidate().ofGroup(group)));
    }
}
