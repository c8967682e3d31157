package io.etcdaws.platform.aws;

import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Gives the credentials chain our HTTP client, so that its calls of STS and SSO use the same proxy and authorities as all others. The chain
 * accepts no client as an argument: it loads this service while it searches for credentials.
 */
public final class StsHttpService implements SdkHttpService {
    private static final ThreadLocal<PekkoSdkHttpClient> OF_SEARCH = new ThreadLocal<>();

    /** Runs a search for credentials. The clients that it creates use this HTTP client. */
    static <T> T using(PekkoSdkHttpClient http, Supplier<T> search) {
        OF_SEARCH.set(http);
        try {
            return search.get();
        } finally {
            OF_SEARCH.remove();
        }
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        return new ClientBuilder();
    }

    private static final class ClientBuilder implements SdkHttpClient.Builder<ClientBuilder> {
        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            return new Client(Objects.requireNonNull(OF_SEARCH.get(), "no search for credentials is running"));
        }
    }

    private record Client(PekkoSdkHttpClient http) implements SdkHttpClient {
        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            return new ExecutableHttpRequest() {
                @Override
                public HttpExecuteResponse call() throws IOException {
                    return http.executeAndWait(request);
                }

                /** Nothing to do: the request has its own timeout. */
                @Override
                public void abort() {}
            };
        }

        /** Nothing to do: the pools end with the actor system. */
        @Override
        public void close() {}
    }
}
