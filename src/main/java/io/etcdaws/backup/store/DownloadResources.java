package io.etcdaws.backup.store;

/** The memory and the disk space that the downloads from a bucket may use. */
public record DownloadResources(FetchBudget budget, DownloadCache cache) {
    /** With little memory, and without the disk. */
    public static DownloadResources small() {
        return new DownloadResources(FetchBudget.small(), DownloadCache.none());
    }
}
