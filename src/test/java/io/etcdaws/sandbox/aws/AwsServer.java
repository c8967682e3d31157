package io.etcdaws.sandbox.aws;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.InstantSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.LoggerFactory;

/** Runs the sandbox's AWS for {@code scripts/lab/server.py}. Answers each line of standard input with one line. */
record AwsServer(ControlledGroup emulatedGroup, ControlledAws aws) {
    /**
     * Serves until standard input ends.
     *
     * @param arguments the group's name, its network such as {@code 127.160.8}, and its desired capacity
     */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        LoggerFactory.getILoggerFactory(); // The log must start before Pekko's threads use it.
        ControlledGroup emulatedGroup =
                new ControlledGroup(arguments[0], arguments[1], Integer.parseInt(arguments[2]), InstantSource.system());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "aws");
        AwsServer server = new AwsServer(emulatedGroup, new ControlledAws(system, emulatedGroup));
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(server.answer(line.split(" ", -1)));
            }
        } finally {
            system.terminate();
        }
    }

    private String answer(String[] words) throws IOException, GeneralSecurityException {
        return switch (words[0]) {
            case "http" -> aws.serveApis("127.0.0.1").toCompletableFuture().join();
            case "https" ->
                "https://127.0.0.1:"
                        + aws.serveApis("127.0.0.1", Path.of(words[1]), words[2])
                                .toCompletableFuture()
                                .join();
            case "launch" -> serve(emulatedGroup.add());
            case "outsider" ->
                serve(new EmulatedInstance(
                        Integer.parseInt(words[1].replaceFirst(".*\\.", "")),
                        words[1],
                        "us-east-1a",
                        "InService",
                        "running",
                        Instant.now()));
            case "lifecycle" -> emulatedGroup.find(words[1]).orElseThrow().lifecycle();
            case "tag" -> emulatedGroup.tags().getOrDefault(words[1], "");
            default -> change(words);
        };
    }

    private String change(String[] words) {
        switch (words[0]) {
            case "set-hooks" -> emulatedGroup.setHooks(Boolean.parseBoolean(words[1]));
            case "set-desired" -> emulatedGroup.setDesired(Integer.parseInt(words[1]));
            case "set-tag" -> emulatedGroup.tag(words[1], words[2]);
            case "retire" -> emulatedGroup.retire(words[1]);
            case "remove" -> emulatedGroup.remove(words[1]);
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
        return "done";
    }

    private String serve(EmulatedInstance instance) {
        return String.join(
                " ",
                instance.id(),
                instance.address(),
                aws.serveMetadata(instance).toCompletableFuture().join());
    }
}
