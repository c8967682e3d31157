package io.etcdaws.platform.datadir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Finds the requests of the v2 API that make etcd 3.6 panic when it replays its write-ahead log. */
final class V2RequestDetector implements WalReader.Listener {
    /** A v2 request begins with its id in field 1 and its method in field 2. No request of the v3 API has field 2. */
    private static final String ID_AND_METHOD_KEY = "\\x08[\\x80-\\xff]{0,9}[\\x00-\\x7f]\\x12";

    /** etcd 3.6 still accepts the two requests that older versions use for themselves. The path is field 3. */
    private static final String ACCEPTED = "\\x03PUT\\x1a./0/(version|members/[0-9a-f]+/attributes)\\x22";

    private static final Pattern REFUSED = Pattern.compile(ID_AND_METHOD_KEY + "(?!" + ACCEPTED + ")", Pattern.DOTALL);

    private long firstEntry = Long.MAX_VALUE;
    private long lastRefused;
    private long snapshot;

    private V2RequestDetector() {}

    /** Whether such a request follows the last snapshot. Reads the files from the newest back to that snapshot. */
    static boolean areReplayedFrom(WalIdReader log) throws IOException {
        V2RequestDetector found = new V2RequestDetector();
        WalReader reader = new WalReader(found);
        for (int older = 0; older < log.files().size() && found.firstEntry > found.snapshot; older++) {
            reader.readFile(log.files().get(older));
        }
        return found.lastRefused > found.snapshot;
    }

    @Override
    public void entry(long index, byte[] request) {
        firstEntry = Math.min(firstEntry, index);
        if (REFUSED.matcher(new String(request, StandardCharsets.ISO_8859_1)).lookingAt()) {
            lastRefused = Math.max(lastRefused, index);
        }
    }

    @Override
    public void snapshot(long index) {
        snapshot = Math.max(snapshot, index);
    }
}
