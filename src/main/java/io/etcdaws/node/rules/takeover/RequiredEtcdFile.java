package io.etcdaws.node.rules.takeover;

import java.util.Optional;

/**
 * A file or directory that etcd needs. Decides whether the new units will find it, also after a reboot.
 *
 * @param path without links
 * @param isSameForEtcd false if the running etcd has a mount of its own there
 */
public record RequiredEtcdFile(String path, boolean isSameForEtcd, Mount mount) {
    /** A mount is configured if it is in /etc/fstab, or has a unit file. */
    public record Mount(String type, String directory, boolean isConfigured) {}

    /** Why it cannot be kept, with the remedy. */
    public Optional<String> obstacle() {
        if (!isSameForEtcd) {
            return Optional.of(
                    "etcd sees other files at " + path
                            + " than the rest of this machine, for example through BindPaths=. Give etcd the real path, and restart it");
        }
        return whyUnusable(path).or(this::whyGoneAfterReboot);
    }

    static Optional<String> whyUnusable(String path) {
        return path.matches("/(home|root|tmp|var/tmp|run/user)(/.*)?|.*[*?\\[\\\\\"'].*")
                ? Optional.of("the units of etcd-aws cannot use " + path
                        + ". Move it to a plain path outside home and temporary directories")
                : Optional.empty();
    }

    private Optional<String> whyGoneAfterReboot() {
        if (mount.type().matches("tmpfs|ramfs")) {
            return Optional.of(path + " is only in memory, so a reboot removes it. Move it to a disk");
        }
        return mount.isConfigured() || mount.directory().equals("/")
                ? Optional.empty()
                : Optional.of("systemd would not mount " + mount.directory()
                        + " after a reboot. Add it to /etc/fstab, and reload systemd");
    }
}
