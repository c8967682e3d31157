package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import io.etcdaws.sandbox.machine.SandboxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A valid command of the user or of a script. */
record SandboxAction(Verb verb, String argument) {
    static final SandboxAction QUIT = new SandboxAction(Verb.QUIT, "");

    static final SandboxAction READ_BACK = new SandboxAction(Verb.READ_BACK, "");

    private static final Map<String, String> ALIASES = Map.of("?", "help", "exit", "quit", "q", "quit");

    private enum Argument {
        NONE,
        NODE,
        N,
        PREFIX,
        ARGUMENTS,
        COMMAND,
        NODE_COMMAND,
        TEXT,
        STORY,
        WAIT
    }

    enum Verb {
        KILL(Argument.NODE, "kill etcd; it is restarted after 3 s"),
        HANG(Argument.NODE, "freeze etcd, so that it does not answer"),
        RESUME(Argument.NODE, "continue a frozen etcd"),
        WIPE(Argument.NODE, "delete etcd's data and restart it"),
        DAMAGE(Argument.NODE, "overwrite a part of etcd's database with zeros"),
        CUT(Argument.NODE, "isolate the node from the other nodes"),
        HEAL(Argument.NODE, "connect an isolated node again"),
        TERMINATE(Argument.NODE, "terminate the instance through the group; its member leaves first"),
        LOSE(Argument.NODE, "lose the instance at once, like a broken machine"),
        BACKUP(Argument.NODE, "save a snapshot of etcd's data"),
        RESTORE(Argument.NODE, "restore the latest snapshot on the node; the others join"),
        FILL(Argument.NODE, "fill etcd's database until it refuses writes"),
        COMPACT(Argument.NODE, "delete the history of all keys, and let etcd write again"),
        LOG(Argument.NODE, "show the last lines of the node's logs"),
        ADD(Argument.NONE, "add one instance"),
        CAPACITY(Argument.N, "set the group's desired capacity"),
        REFRESH(Argument.NONE, "replace all instances one by one"),
        ETCDCTL(Argument.ARGUMENTS, "run etcd's client, such as etcdctl put greeting hello"),
        ETCD_AWS(
                Argument.COMMAND,
                "run a real command on a node, such as status or undo; or as an operator, with --group sandbox status"),
        ON(Argument.NODE_COMMAND, "the same on this node, such as on 2 etcd-aws doctor"),
        HISTORY(Argument.PREFIX, "list what changed in the keys with this prefix"),
        UNDO(Argument.PREFIX, "put them back as they were before their largest deletion"),
        STORY(Argument.STORY, "a guided story: "),
        WAIT(Argument.WAIT, "in scripts: "),
        READ_BACK(Argument.NONE, "in scripts: check that etcd has each write that it acknowledged to the client"),
        SAY(Argument.TEXT, "add a line to the timeline"),
        SHOW(Argument.NONE, "show the current state"),
        HELP(Argument.NONE, "show this list"),
        QUIT(Argument.NONE, "stop and clean up, like Ctrl-C");

        private final Argument argument;
        private final String help;

        Verb(Argument argument, String help) {
            this.argument = argument;
            this.help = help;
        }

        private Stream<String> helpLines() {
            return switch (argument) {
                case NONE -> Stream.of(helpLine("", ""));
                case NODE, N, PREFIX, ARGUMENTS, COMMAND, NODE_COMMAND, TEXT ->
                    Stream.of(helpLine(argument.name().replace('_', ' '), ""));
                case STORY ->
                    Stream.of(GuidedScript.values()).map(script -> helpLine(script.toString(), script.title()));
                case WAIT ->
                    Stream.of(
                            helpLine("5s", "pause"),
                            helpLine("converged 60s", "wait until the members match the instances"),
                            helpLine("voters 3 60s", "the same, with 3 voters"));
            };
        }

        private String helpLine(String example, String detail) {
            return String.format("%-19s %s", this + " " + example, help + detail);
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    SandboxAction {
        boolean oneWord = argument.matches("\\S+");
        switch (verb.argument) {
            case NONE -> require(argument.isEmpty(), verb + " does not accept '" + argument + "'");
            case NODE -> require(oneWord, verb + " requires a node, such as 2, leader or follower");
            case N -> {
                require(oneWord, verb + " requires a number of instances");
                number(argument);
            }
            case PREFIX -> require(oneWord, verb + " requires the prefix of some keys, such as shop/");
            case COMMAND -> SandboxProgramCall.onAnyNode(argument);
            case NODE_COMMAND -> SandboxProgramCall.onNamedNode(argument);
            case STORY -> GuidedScript.named(argument);
            case WAIT -> ScriptWait.parse(argument);
            case ARGUMENTS, TEXT -> {}
        }
    }

    /** Empty for an empty line or a comment ({@code #}). */
    static Optional<SandboxAction> parse(String line) {
        String text = line.strip();
        if (text.isEmpty() || text.startsWith("#")) {
            return Optional.empty();
        }
        String[] parts = AdviceTranslator.typed(text).split("\\s+", 2);
        String name = parts[0].toLowerCase(Locale.ROOT);
        String argument = parts.length > 1 ? parts[1] : "";
        if (SandboxProgramCall.isMeant(name, argument)) {
            return Optional.of(new SandboxAction(Verb.ETCD_AWS, (name + " " + argument).strip()));
        }
        Verb verb = Stream.of(Verb.values())
                .filter(each -> each.toString().equals(ALIASES.getOrDefault(name, name)))
                .findFirst()
                .orElseThrow(() -> new SandboxException("unknown command '" + text + "'. Type help for a list"));
        return Optional.of(new SandboxAction(verb, argument));
    }

    /** An error names the line. A story becomes its commands. */
    static List<SandboxAction> parseScript(List<String> lines) {
        List<SandboxAction> commands = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            try {
                parse(lines.get(i)).map(SandboxAction::expand).ifPresent(commands::addAll);
            } catch (SandboxException e) {
                throw new SandboxException("line " + (i + 1) + " of the script: " + e.getMessage());
            }
        }
        return commands;
    }

    /** The commands of a story, or else this one. */
    List<SandboxAction> expand() {
        return verb == Verb.STORY ? GuidedScript.named(argument).commands() : List.of(this);
    }

    /** Whether it runs on the leader, or names a node by its role. */
    boolean needsLeader() {
        return switch (verb.argument) {
            case NODE, NODE_COMMAND -> argument.matches("(leader|follower)(\\s.*)?");
            case PREFIX, ARGUMENTS -> true;
            case NONE, N, COMMAND, TEXT, STORY, WAIT -> false;
        };
    }

    static int number(String text) {
        require(text.matches("\\d"), "'" + text + "' is not a number from 0 to 9");
        return Integer.parseInt(text);
    }

    static List<String> help(String footer) {
        String nodes = "NODE is a number, instance id or address, 'leader', 'follower', 'newest' or 'cut'"
                + " (the isolated one), 'all', or an availability zone.";
        Stream<String> verbs = Stream.of(Verb.values()).flatMap(Verb::helpLines);
        return Stream.concat(verbs, Stream.of(nodes, footer)).toList();
    }
}
