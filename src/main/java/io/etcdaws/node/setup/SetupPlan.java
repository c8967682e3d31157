package io.etcdaws.node.setup;

import io.etcdaws.cli.Report;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.rules.setup.Layout;
import io.etcdaws.rules.setup.Restart;
import io.etcdaws.rules.setup.SetupOptions;
import io.etcdaws.rules.setup.Tls;
import io.etcdaws.rules.setup.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code setup} will do to this machine.
 *
 * @param clock the files for the time service; each one's service restarts if it changes
 * @param stored the options for {@code --again}
 * @param files the settings and the units
 * @param setAside what the first release has left
 */
public record SetupPlan(
        SetupOptions options,
        Tls tls,
        boolean installsAgent,
        List<ClockFile> clock,
        Optional<DataVolume.Mount> mount,
        Optional<EtcdRelease> etcd,
        File stored,
        List<File> files,
        Units units,
        List<String> setAside,
        Restart restart) {
    /** A file as it should be, and whether it is different now. */
    record File(String path, String content, Access access, boolean differs) {}

    record ClockFile(File file, String service) {}

    /** Without the content of files, which may have a password. */
    private record Shown(
            boolean installAgent,
            DataVolume.@Nullable Mount mount,
            @Nullable String installEtcd,
            Tls tls,
            List<String> write,
            List<String> setAside,
            List<String> enable,
            List<String> disable,
            boolean start,
            Restart restartEtcd,
            @Nullable String signal) {}

    public Report describe() {
        List<String> written = Stream.of(clock.stream().map(ClockFile::file), Stream.of(stored), files.stream())
                .flatMap(part -> part.filter(File::differs).map(File::path))
                .toList();
        Optional<String> release = etcd.filter(it -> it.newEtcd().isPresent()).map(EtcdRelease::source);
        List<String> steps = new ArrayList<>();
        if (installsAgent) {
            steps.add("install the Session Manager agent");
        }
        mount.ifPresent(disk ->
                steps.add((disk.format() ? "format " + disk.device() + " and mount it" : "mount " + disk.device())
                        + " at " + Layout.DATA));
        release.ifPresent(source -> steps.add("install etcd from " + source));
        if (tls.isOn()) {
            steps.add("renew the certificates in " + Layout.PKI + " if they are missing or due");
        }
        written.forEach(file -> steps.add("write " + file));
        setAside.forEach(file -> steps.add("move " + file + " to " + FirstRelease.REPLACED));
        units.disabled().forEach(unit -> steps.add("disable and stop " + unit));
        steps.add((options.starts() ? "enable and start " : "enable ") + String.join(" ", units.enabled()));
        steps.add(
                switch (restart) {
                    case NONE -> "not restart etcd";
                    case START -> "start etcd, and wait until it is ready";
                    case FOR_SETTINGS -> "restart etcd for its new settings";
                    case FOR_VERSION -> "save a snapshot, and restart etcd for its new version";
                });
        options.signal().ifPresent(signal -> steps.add("signal " + signal + " when this node is ready"));
        return Report.of(
                steps.stream().map(step -> "would " + step).toList(),
                new Shown(
                        installsAgent,
                        mount.orElse(null),
                        release.orElse(null),
                        tls,
                        written,
                        setAside,
                        units.enabled(),
                        units.disabled(),
                        options.starts(),
                        restart,
                        options.signal().orElse(null)));
    }
}
