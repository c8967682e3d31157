package io.etcdaws.sandbox.aws;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Serves a group to {@code scripts/benchmark}, until it is killed. */
final class BenchmarkAws {
    private BenchmarkAws() {}

    /**
     * Prints the URL of the APIs, and then the id, address and metadata URL of each instance.
     *
     * @param arguments a PKCS #12 store with the password {@code benchmark}, a network such as {@code 127.160.8}, and the group's size
     */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        Cloud cloud = new Cloud("benchmark", arguments[1], Integer.parseInt(arguments[2]), InstantSource.system());
        cloud.setHooks(false);
        EmulatedAws aws = EmulatedAws.of(ActorSystem.create(Behaviors.empty(), "aws"), cloud);
        int port = aws.serveApis("127.0.0.1", Path.of(arguments[0]), "benchmark")
                .toCompletableFuture()
                .join();
        System.out.println("https://127.0.0.1:" + port);
        for (int i = 0; i < cloud.desired(); i++) {
            CloudInstance instance = cloud.add();
            String metadata = aws.serveMetadata(instance).toCompletableFuture().join();
            System.out.println(instance.id() + " " + instance.address() + " " + metadata);
        }
    }
}
