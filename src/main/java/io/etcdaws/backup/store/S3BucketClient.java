package io.etcdaws.backup.store;

import io.etcdaws.model.time.Backoff;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.PekkoSdkHttpClient;
import io.etcdaws.platform.aws.SdkTransport;
import io.etcdaws.platform.config.S3Encryption;
import io.etcdaws.platform.http.PooledHttp;
import io.etcdaws.platform.http.SlowAnswerCounter;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.HttpStatusCode;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3AsyncClientBuilder;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Calls S3 in the region of a bucket. The SDK repeats a request that fails for a moment. This class repeats one that must be signed
 * again: for another region, or with renewed credentials. Thread-safe.
 */
final class S3BucketClient implements AutoCloseable {
    /** For the upload of one part over a slow line. An answer may take longer, as long as its bytes keep arriving. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A small request usually takes a tenth of a second. */
    private static final Backoff BEFORE_A_COPY = Backoff.doubling(Duration.ofSeconds(3), Duration.ofSeconds(12));

    private static final Duration TIMEOUT_OF_A_COPY = Duration.ofSeconds(5);

    /** One for the region, one for the credentials, and the one that works. */
    private static final int MOST_SIGNINGS = 3;

    private static final Logger log = LoggerFactory.getLogger(S3BucketClient.class);

    private final URI location;
    private final Optional<URI> endpoint;
    private final Optional<S3Encryption> encryption;
    private final DownloadResources downloads;
    private final SdkTransport transport;
    private final SlowAnswerCounter slowAnswers = new SlowAnswerCounter();
    private final Supplier<PekkoSdkHttpClient> httpOfCopies;
    private final Map<String, S3AsyncClient> clientsOfCopies = new HashMap<>();
    private final Map<String, S3AsyncClient> clients = new HashMap<>();
    private volatile String region;

    S3BucketClient(
            ActorSystem<?> system,
            AwsSettings settings,
            URI location,
            String likelyRegion,
            Optional<URI> endpoint,
            Optional<S3Encryption> encryption,
            DownloadResources downloads) {
        this.downloads = downloads;
        this.location = location;
        this.endpoint = endpoint;
        this.encryption = encryption;
        this.transport = new SdkTransport(
                system,
                settings,
                new PooledHttp(
                        system,
                        TIMEOUT,
                        settings.network(),
                        OptionalInt.of(FetchBudget.CONNECTIONS),
                        Optional.of(slowAnswers)));
        this.httpOfCopies = () -> new PekkoSdkHttpClient(new PooledHttp(
                system, TIMEOUT_OF_A_COPY, settings.network(), OptionalInt.empty(), Optional.of(slowAnswers)));
        this.region = likelyRegion;
    }

    String name() {
        return location.getAuthority();
    }

    boolean isOutsideAws() {
        return endpoint.filter(S3BucketClient::isOutsideAws).isPresent();
    }

    /** An endpoint may also be one of AWS, such as that of a VPC. */
    static boolean isOutsideAws(URI endpoint) {
        return !String.valueOf(endpoint.getHost()).matches("(?i).*\\.amazonaws\\.com(\\.cn)?");
    }

    Optional<S3Encryption> encryption() {
        return encryption;
    }

    String urlOf(String key) {
        return "s3://" + name() + "/" + key;
    }

    FetchBudget budget() {
        return downloads.budget();
    }

    DownloadCache cache() {
        return downloads.cache();
    }

    PutObjectRequest.Builder newObject(String key) {
        var request = PutObjectRequest.builder().bucket(name()).key(key);
        encryption.map(S3Encryption::algorithm).ifPresent(request::serverSideEncryption);
        encryption.flatMap(S3Encryption::key).ifPresent(request::ssekmsKeyId);
        return request;
    }

    /** The parts of the upload inherit its encryption, and must not name it. */
    CreateMultipartUploadRequest.Builder newUpload(String key) {
        var request = CreateMultipartUploadRequest.builder().bucket(name()).key(key);
        encryption.map(S3Encryption::algorithm).ifPresent(request::serverSideEncryption);
        encryption.flatMap(S3Encryption::key).ifPresent(request::ssekmsKeyId);
        return request;
    }

    /**
     * Starts a request.
     *
     * @param action as IAM policies spell it
     */
    <T> Call<T> start(String action, Function<S3AsyncClient, CompletableFuture<T>> request) {
        return new Call<>(action, request);
    }

    /** Starts a request, and waits for its answer. */
    <T> T call(String action, Function<S3AsyncClient, CompletableFuture<T>> request) throws IOException {
        return start(action, request).await();
    }

    /** The same for a small request, see {@link Call#awaitSmall}. */
    <T> T callSmall(String action, Function<S3AsyncClient, CompletableFuture<T>> request) throws IOException {
        return start(action, request).awaitSmall();
    }

    @Override
    public synchronized void close() {
        clientsOfCopies.values().forEach(S3AsyncClient::close);
        clients.values().forEach(S3AsyncClient::close);
        transport.close();
    }

    private synchronized S3AsyncClient client(String in) {
        return clients.computeIfAbsent(in, this::newClient);
    }

    /** It has its own connections, because all others may hang. */
    private synchronized S3AsyncClient clientOfCopies(String in) {
        return clientsOfCopies.computeIfAbsent(
                in,
                _ -> builder(in, AwsRetryStrategy.doNotRetry())
                        .httpClient(httpOfCopies.get())
                        .build());
    }

    private S3AsyncClient newClient(String in) {
        RetryStrategy retries = AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .retryOnException(failure -> S3ErrorResponse.in(failure)
                        .filter(S3ErrorResponse::isTemporary)
                        .isPresent())
                .build();
        return builder(in, retries).build();
    }

    private S3AsyncClientBuilder builder(String in, RetryStrategy retries) {
        S3AsyncClientBuilder builder = transport
                .configure(S3AsyncClient.builder(), in)
                .overrideConfiguration(override -> override.retryStrategy(retries)
                        .addExecutionInterceptor(new Pacer(budget()))
                        .addExecutionInterceptor(new S3ListingValidator()))
                // Compatible stores do not know the checksums that the SDK would add. Uploads bring their own.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        // The SDK would refuse another store's endpoint if the environment chooses special endpoints for the AWS APIs.
        endpoint.ifPresent(url -> builder.endpointOverride(url)
                .forcePathStyle(true)
                .dualstackEnabled(false)
                .fipsEnabled(false));
        return builder;
    }

    /** The answer to this request names the region, even if it is a refusal. */
    private Optional<String> askForRegion() {
        return Threads.await(client(region)
                .headBucket(it -> it.bucket(name()))
                .handle((answer, failure) -> failure == null
                        ? S3ErrorResponse.regionIn(answer.sdkHttpResponse())
                        : S3ErrorResponse.in(failure).flatMap(S3ErrorResponse::region)));
    }

    /** Sees each answer, also those after which the SDK repeats its request. */
    private record Pacer(FetchBudget budget) implements ExecutionInterceptor {
        @Override
        public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
            int status = context.httpResponse().statusCode();
            if (status == HttpStatusCode.SERVICE_UNAVAILABLE || status == HttpStatusCode.THROTTLING) {
                budget.slowDown();
            } else if (context.httpResponse().isSuccessful()) {
                budget.succeeded();
            }
        }
    }

    /** A request that is under way. For one thread. */
    final class Call<T> {
        private final String action;
        private final Function<S3AsyncClient, CompletableFuture<T>> request;
        private String sentTo = region;
        private CompletableFuture<T> answer;

        private Call(String action, Function<S3AsyncClient, CompletableFuture<T>> request) {
            this.action = action;
            this.request = request;
            this.answer = request.apply(client(sentTo));
        }

        /** Fails with an explanation; {@link S3ErrorResponse#in} finds S3's own answer in it. */
        T await() throws IOException {
            return await(() -> Threads.await(answer));
        }

        /**
         * The same for a small request that does no harm if it arrives twice. While it has no answer, copies are sent. A shorter timeout
         * would fail with a store that is only slow.
         */
        T awaitSmall() throws IOException {
            return await(this::firstAnswer);
        }

        private T firstAnswer() {
            CompletableFuture<T> first = answer.copy();
            Duration pause = BEFORE_A_COPY.first();
            while (stalls(first, pause)) {
                log.debug("{} has no answer yet; sending it again", action);
                CompletionStage<T> copy = request.apply(clientOfCopies(sentTo));
                copy.whenComplete((result, failure) -> {
                    if (failure == null) {
                        first.complete(result);
                    } else if (S3ErrorResponse.in(failure)
                            .filter(S3ErrorResponse::isAboutFile)
                            .isPresent()) {
                        first.completeExceptionally(failure);
                    }
                });
                pause = BEFORE_A_COPY.next(pause);
            }
            if (!answer.isDone()) {
                // A copy was faster, so the store works, and the usual connections may all hang.
                transport.renewConnections();
            }
            cancel();
            return first.join();
        }

        /** Waits for the answer, or for a pause in which no slow answer makes progress. An upload does not wait for downloads. */
        private boolean stalls(CompletableFuture<T> first, Duration pause) {
            long before;
            do {
                before = slowAnswers.bytes();
                if (Threads.endsWithin(first, pause)) {
                    return false;
                }
            } while (slowAnswers.bytes() > before && !action.equals(S3Upload.PUT));
            return true;
        }

        private T await(Supplier<T> waiting) throws IOException {
            for (int signings = 1; ; signings++) {
                try {
                    return waiting.get();
                } catch (CancellationException e) {
                    cancel();
                    throw e;
                } catch (CompletionException e) {
                    Optional<S3ErrorResponse> refusal = S3ErrorResponse.in(e);
                    if (refusal.isEmpty() || signings == MOST_SIGNINGS || !prepareToSignAgain(refusal.get())) {
                        throw S3ErrorResponse.explain(location, endpoint, action, e);
                    }
                    sentTo = region;
                    answer = request.apply(client(sentTo));
                }
            }
        }

        /** Returns whether a new signature may help. */
        private boolean prepareToSignAgain(S3ErrorResponse refusal) {
            if (!refusal.isAboutRegion()) {
                return refusal.isAboutOutdatedCredentials();
            }
            Optional<String> other =
                    refusal.region().or(S3BucketClient.this::askForRegion).filter(it -> !it.equals(sentTo));
            other.ifPresent(found -> {
                log.info("the bucket {} is in the region {}", name(), found);
                region = found;
            });
            return other.isPresent();
        }

        void cancel() {
            answer.cancel(true);
        }
    }
}
