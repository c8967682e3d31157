package io.etcdaws.platform.http;

import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.Serial;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.StreamLimitReachedException;
import org.apache.pekko.util.ByteString;

/** Limits what an answer becomes in memory. Each piece and each node of a parser takes up to 200 bytes, however short it was. */
public final class AnswerLimits {
    /** The largest answer in the smallest usual packets has 8,000. */
    private static final int MOST_PIECES = 20_000;

    /** The largest real document is a page of 1,000 versions in S3, with 15,000. */
    private static final int MOST_NODES = 50_000;

    private static final class Exceeded extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        private Exceeded(int limit, String unit) {
            super(String.format(Locale.ROOT, "larger than the limit of %,d %s", limit, unit));
        }
    }

    private AnswerLimits() {}

    /** The same body, which fails after too many pieces. */
    public static HttpEntity inFewPieces(HttpEntity body) {
        return body instanceof HttpEntity.Strict
                ? body
                : HttpEntities.createCloseDelimited(
                        body.getContentType(),
                        body.getDataBytes()
                                .limit(MOST_PIECES)
                                .mapError(StreamLimitReachedException.class, _ -> new Exceeded(MOST_PIECES, "pieces")));
    }

    /** Counts the signs that can begin a value of JSON, or an element or attribute of XML. Neither parser has such a limit. */
    public static void requireFewNodes(ByteString document) {
        int nodes = 0;
        byte before = 0;
        for (byte next : document.toArrayUnsafe()) {
            if ((before == '<' && next != '/') || "{[,=".indexOf(next) >= 0) {
                nodes++;
            }
            before = next;
        }
        if (nodes > MOST_NODES) {
            throw new Exceeded(MOST_NODES, "values");
        }
    }

    /** If a limit has caused the failure, the words that follow "the answer is". */
    public static Optional<String> excess(Throwable failure, int maxBytes) {
        if (failure instanceof Exceeded) {
            return Optional.of(String.valueOf(failure.getMessage()));
        }
        // Pekko has no exception of its own for a body that exceeds the limit while it is read.
        if (failure instanceof EntityStreamSizeException
                || (failure instanceof EntityStreamException
                        && String.valueOf(failure.getMessage()).contains("too large"))) {
            return Optional.of("larger than the limit of " + SizeLimitedReader.describe(maxBytes));
        }
        return Optional.ofNullable(failure.getCause()).flatMap(cause -> excess(cause, maxBytes));
    }
}
