package io.etcdaws.backup.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import software.amazon.awssdk.core.async.SdkPublisher;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/** Refuses an answer with status 200 that is no listing, such as the page of a proxy. The SDK would read it as an empty bucket. */
final class S3ListingValidator implements ExecutionInterceptor {
    /** The SDK refuses a name that another class loader has used. */
    private static final ExecutionAttribute<StringBuilder> BEGINNING =
            new ExecutionAttribute<>("BeginningOfVersions@" + System.identityHashCode(S3ListingValidator.class));

    /** Enough for the fields before the first entry. */
    private static final int BEGINNING_BYTES = 4096;

    /** The store has answered a request for versions with its present files. */
    static final class VersionsIgnored extends RuntimeException {
        VersionsIgnored() {
            super("the store has answered with a listing without versions");
        }

        static boolean hasCaused(@Nullable Throwable failure) {
            return failure != null && (failure instanceof VersionsIgnored || hasCaused(failure.getCause()));
        }
    }

    /** The SDK drops the entries of a plain listing from an answer about versions, so only the text shows them. */
    @Override
    public Optional<Publisher<ByteBuffer>> modifyAsyncHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        if (!(context.request() instanceof ListObjectVersionsRequest)) {
            return context.responsePublisher();
        }
        StringBuilder beginning = new StringBuilder();
        attributes.putAttribute(BEGINNING, beginning);
        return context.responsePublisher()
                .map(body -> SdkPublisher.adapt(body).map(piece -> {
                    int count = Math.min(piece.remaining(), BEGINNING_BYTES - beginning.length());
                    beginning.append(
                            StandardCharsets.ISO_8859_1.decode(piece.slice().limit(count)));
                    return piece;
                }));
    }

    @Override
    public void afterUnmarshalling(Context.AfterUnmarshalling context, ExecutionAttributes attributes) {
        if (context.response() instanceof ListObjectsV2Response page) {
            require(page.isTruncated(), Stream.of(page.contents(), page.commonPrefixes()));
        } else if (context.response() instanceof ListObjectVersionsResponse page) {
            require(page.isTruncated(), Stream.of(page.versions(), page.deleteMarkers(), page.commonPrefixes()));
            if (String.valueOf(attributes.getAttribute(BEGINNING)).contains("<Contents>")) {
                throw new VersionsIgnored();
            }
        }
    }

    /** An empty listing still says that nothing follows. */
    private static void require(@Nullable Boolean isTruncated, Stream<List<?>> entries) {
        if (isTruncated == null && entries.allMatch(List::isEmpty)) {
            throw SdkClientException.create(
                    "the answer is not a listing of S3. A proxy may have answered in its place");
        }
    }
}
