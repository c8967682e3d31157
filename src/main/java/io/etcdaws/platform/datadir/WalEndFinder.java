package io.etcdaws.platform.datadir;

import java.io.IOException;

/** Finds the last entry that etcd can read in its write-ahead log. */
final class WalEndFinder implements WalReader.Listener {
    private long entry;
    private long snapshot;

    private WalEndFinder() {}

    /** The index of that entry. Usually reads only the newest file, because etcd itself refuses a gap in any other. */
    static long of(WalIdReader log) throws IOException {
        WalEndFinder end = new WalEndFinder();
        WalReader reader = new WalReader(end);
        for (int older = 0; older < log.files().size() && end.entry == 0; older++) {
            reader.readFile(log.files().get(older));
        }
        return Math.max(end.entry, end.snapshot);
    }

    @Override
    public void entry(long index, byte[] request) {
        entry = index;
    }

    @Override
    public void snapshot(long index) {
        snapshot = Math.max(snapshot, index);
    }
}
