package io.etcdaws.backup.store;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/** Refuses an answer with status 200 that is no listing, such as the page of a proxy. The SDK would read it as an empty bucket. */
final class S3ListingValidator implements ExecutionInterceptor {
    @Override
    public void afterUnmarshalling(Context.AfterUnmarshalling context, ExecutionAttributes attributes) {
        if (context.response() instanceof ListObjectsV2Response page) {
            require(page.isTruncated(), Stream.of(page.contents(), page.commonPrefixes()));
        } else if (context.response() instanceof ListObjectVersionsResponse page) {
            require(page.isTruncated(), Stream.of(page.versions(), page.deleteMarkers(), page.commonPrefixes()));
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
