package io.etcdaws.sandbox;

import io.etcdaws.released.Literals;
import io.etcdaws.sandbox.machine.SandboxException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the commands that the sandbox's real parser accepts, and the names by which they find a node. */
public final class PresentSandbox {
    private static final List<String> ARGUMENTS = List.of(
            "",
            " 2",
            " 5s",
            " 2m",
            " converged",
            " converged 60s",
            " voters 3",
            " voters 3 60s",
            " status",
            " 2 etcd-aws status");

    private PresentSandbox() {}

    public static List<String> commands() {
        List<String> words = Literals.in("sandbox", "[a-z?]+");
        Stream<String> verbs =
                Stream.concat(Stream.of(SandboxAction.Verb.values()).map(String::valueOf), words.stream());
        Stream<String> stories = Stream.of(GuidedScript.values()).map(script -> "story " + script);
        Stream<String> commands = Stream.concat(verbs.flatMap(PresentSandbox::forms), stories);
        return Stream.concat(commands.filter(PresentSandbox::isAccepted), nodeNames(words))
                .toList();
    }

    /** A command that accepts any word is only listed with one. */
    private static Stream<String> forms(String verb) {
        return isAccepted(verb + " any-text")
                ? Stream.of(verb, verb + " any-text")
                : ARGUMENTS.stream().map(argument -> verb + argument);
    }

    private static boolean isAccepted(String line) {
        try {
            return SandboxAction.parse(line).isPresent();
        } catch (SandboxException _) {
            return false;
        }
    }

    private static Stream<String> nodeNames(List<String> words) {
        NodeState second = Fixtures.node(2, false);
        NodeState isolated = new NodeState(
                second.instance(), Optional.empty(), true, Optional.empty(), 0, NodeStatus.NONE, Optional.empty());
        SandboxState state = Fixtures.group(Fixtures.node(1, true), isolated, Fixtures.node(3, false));
        return Stream.concat(words.stream(), Stream.of("2", "i-00000002", "127.77.0.2", "us-east-1a"))
                .filter(name -> !state.find(name).isEmpty())
                .map(name -> "NODE may be " + name);
    }
}
