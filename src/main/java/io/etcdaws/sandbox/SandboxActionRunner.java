package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import io.etcdaws.health.page.TimelineEvent.Topic;
import io.etcdaws.sandbox.SandboxAction.Verb;
import io.etcdaws.sandbox.aws.AwsErrorException;
import io.etcdaws.sandbox.aws.EmulatedGroup;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.machine.NodeNews;
import io.etcdaws.sandbox.machine.SandboxException;
import io.etcdaws.sandbox.machine.SandboxMachine;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import io.etcdaws.sandbox.machine.SandboxMachines;
import io.etcdaws.sandbox.machine.SandboxNetwork;
import io.etcdaws.sandbox.machine.SocketOwners;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries out commands. The help ends with the greeting. */
record SandboxActionRunner(
        EmulatedGroup emulatedGroup,
        SandboxMachines machines,
        SandboxMachine.Host host,
        SandboxNetwork network,
        WritingClient client,
        SandboxReporter reporter,
        CommandQueue commands,
        RestoreProgress restores,
        String greeting) {
    private static final int LOG_LINES = 12;

    /** Ends when etcd refuses a write. */
    private static final String FILL =
            "while head -c 1000000 /dev/zero | tr '\\0' x | etcdctl put filler >/dev/null 2>&1; do :; done;"
                    + " echo etcd refuses writes now";

    private static final String COMPACT =
            "etcdctl compact $(etcdctl endpoint status -w fields | awk '/\"Revision\"/ { print $3 }')"
                    + " && etcdctl defrag --cluster && etcdctl alarm disarm";

    /** As an operator does it: the last line of the history names the revision. The arguments are the prefix and the program. */
    private static final String UNDO = """
            revision=$("$@" history --prefix="$0" | sed -n '$s/.* --revision \\([0-9]*\\) --dry-run$/\\1/p')
            [ -n "$revision" ] || { echo "the history of $0 shows no deletion"; exit; }
            echo "etcd-aws undo --prefix $0 --revision $revision --yes"
            exec "$@" undo --prefix="$0" --revision "$revision" --yes""";

    private interface Ending {
        void ended(int exitCode, List<String> output);
    }

    /**
     * Carries out a command.
     *
     * @throws SandboxException if it is not possible now
     * @throws AwsErrorException if AWS refuses
     */
    void carryOut(SandboxAction command, SandboxState state) {
        switch (command.verb()) {
            case KILL -> onMachines(command, state, SandboxMachine::killEtcd);
            case HANG -> onMachines(command, state, SandboxMachine::hang);
            case RESUME -> onMachines(command, state, SandboxMachine::resume);
            case WIPE -> onMachines(command, state, SandboxMachine::wipe);
            case DAMAGE -> onMachines(command, state, SandboxMachine::damage);
            case CUT -> onNodes(command, state, network::isolate);
            case HEAL -> onNodes(command, state, network::heal);
            case TERMINATE -> onNodes(command, state, emulatedGroup::retire);
            case LOSE -> onNodes(command, state, emulatedGroup::lose);
            case BACKUP -> onMachines(command, state, this::backUp);
            case RESTORE -> onMachines(command, state, this::restore);
            case FILL -> onMachines(command, state, it -> it.run(List.of("sh", "-c", FILL), reporter::showOutput));
            case COMPACT ->
                onMachines(command, state, it -> it.run(List.of("sh", "-c", COMPACT), reporter::showOutput));
            case LOG ->
                onMachines(
                        command,
                        state,
                        it -> reporter.print(
                                "the log of " + EmulatedInstance.withNodeNames(it.id()), it.logs(LOG_LINES)));
            case ADD -> setCapacity(emulatedGroup.desired() + 1);
            case CAPACITY -> setCapacity(SandboxAction.number(command.argument()));
            case REFRESH -> refresh();
            case ETCDCTL -> onLeader(command, state, it -> it.runEtcdctl(command.argument(), reporter::showOutput));
            case ETCD_AWS -> call(SandboxProgramCall.onAnyNode(command.argument()), state);
            case ON -> call(SandboxProgramCall.onNamedNode(command.argument()), state);
            case HISTORY ->
                onLeader(
                        command,
                        state,
                        it -> it.runProgram("history --prefix=" + command.argument(), reporter::showOutput));
            case UNDO -> onLeader(command, state, it -> it.runScript(UNDO, command.argument(), reporter::showOutput));
            case READ_BACK -> readBack();
            case SAY -> reporter.explain(command.argument());
            case SHOW -> reporter.print("the state as text", ScreenFormatter.state(state));
            case HELP -> reporter.print("the commands", SandboxAction.help("Running: " + greeting + "."));
            case WAIT -> throw new SandboxException("this command only works in scripts");
            case STORY, QUIT -> {} // the queue and the loop handle them
        }
    }

    private void onMachines(SandboxAction command, SandboxState state, Consumer<SandboxMachine> action) {
        onNodes(command, state, id -> machines.with(id, action));
    }

    private void onNodes(SandboxAction command, SandboxState state, Consumer<String> byInstanceId) {
        List<NodeState> nodes = state.find(command.argument());
        require(!nodes.isEmpty(), "there is no node '" + command.argument() + "' in the group");
        nodes.forEach(node -> check(command.verb(), node));
        if (command.verb() != Verb.LOG) {
            String names = nodes.stream().map(NodeState::name).collect(Collectors.joining(", "));
            reporter.echo(command.verb() + " " + names);
        }
        nodes.forEach(node -> byInstanceId.accept(node.instance().id()));
    }

    /** Refuses commands without an effect. */
    static void check(Verb verb, NodeState node) {
        String cannot = "cannot " + verb + " " + node.name();
        String cannotEtcd = "cannot " + verb + " etcd of " + node.name();
        switch (verb) {
            case KILL, HANG, DAMAGE -> require(!node.etcdIs(EtcdState.DOWN), cannotEtcd + ": it is not running");
            case RESUME -> require(node.etcdIs(EtcdState.HANGS), cannotEtcd + ": it is not frozen");
            case HEAL -> require(node.isolated(), cannot + ": it is not isolated");
            case WIPE, LOG, BACKUP, RESTORE, FILL, COMPACT ->
                require(node.etcd().isPresent(), cannot + ": its instance is not running");
            case CUT -> require(SocketOwners.areKnown(), "cannot isolate nodes on this system; that requires Linux");
            case TERMINATE,
                    LOSE,
                    ADD,
                    CAPACITY,
                    REFRESH,
                    ETCDCTL,
                    ETCD_AWS,
                    ON,
                    HISTORY,
                    UNDO,
                    STORY,
                    WAIT,
                    READ_BACK,
                    SAY,
                    SHOW,
                    HELP,
                    QUIT -> {}
        }
    }

    private void restore(SandboxMachine machine) {
        runRestore(machine, List.of("snapshot", "restore", "latest", "--yes"), commands::restoreEnded);
    }

    private void runRestore(SandboxMachine machine, List<String> arguments, Ending ending) {
        String node = EmulatedInstance.withNodeNames(machine.id());
        restores.reached(node, "the restore looks for the newest data");
        Consumer<String> progress = line -> {
            // The details below a message are indented.
            if (line.matches("\\S.*")) {
                restores.reached(node, EmulatedInstance.withNodeNames(NodeNews.messageOf(line)));
            }
        };
        run(machine, arguments, progress, (code, lines) -> {
            restores.ended(node);
            ending.ended(code, lines);
        });
    }

    private void backUp(SandboxMachine machine) {
        run(machine, List.of("snapshot", "save"), _ -> {}, (code, _) -> commands.backupEnded(code));
    }

    private void run(SandboxMachine machine, List<String> arguments, Consumer<String> progress, Ending ending) {
        List<String> lines = new CopyOnWriteArrayList<>();
        Consumer<String> output = progress.andThen(lines::add).andThen(reporter::showOutput);
        machine.runProgram(arguments, output, code -> ending.ended(code, lines));
    }

    private void readBack() {
        WritingClient.ReadBack result = client.readBack();
        reporter.report(
                Topic.ANSWER,
                "etcd acknowledged " + result.acknowledged() + " writes of the client, and " + result.found()
                        + " of them were read back");
        require(result.found() == result.acknowledged(), "acknowledged writes are lost");
    }

    private void setCapacity(int instances) {
        reporter.echo("set the desired capacity of the group to " + instances);
        emulatedGroup.setDesired(instances);
    }

    private void refresh() {
        reporter.echo("refresh: replace all instances one by one");
        emulatedGroup.refresh();
    }

    private void onLeader(SandboxAction command, SandboxState state, Consumer<SandboxMachine> action) {
        List<NodeState> leader = state.find("leader");
        require(!leader.isEmpty(), "no etcd leads a cluster now");
        reporter.echo(command.verb() + " " + command.argument());
        machines.with(leader.getFirst().instance().id(), action);
    }

    private void call(SandboxProgramCall typed, SandboxState state) {
        SandboxProgramCall call = typed.confirmed();
        Optional<NodeState> node = call.isOfOperator() ? Optional.empty() : Optional.of(call.nodeIn(state));
        reporter.echo("etcd-aws " + call.line() + "  # on "
                + node.map(NodeState::name).orElse("your own machine"));
        Ending ending = (code, lines) -> {
            String last = "(exit code " + code + ")";
            reporter.showOutput(last);
            reporter.terminal()
                    .showInFull(Stream.concat(lines.stream(), Stream.of(last)).toList());
        };
        if (node.isEmpty()) {
            List<String> lines = new CopyOnWriteArrayList<>();
            Consumer<String> kept = lines::add;
            machines.runAsOperator(
                    host, call.arguments(), kept.andThen(reporter::showOutput), code -> ending.ended(code, lines));
            return;
        }
        machines.with(node.get().instance().id(), it -> {
            if (call.isRestore()) {
                runRestore(it, call.arguments(), ending);
            } else {
                run(it, call.arguments(), _ -> {}, ending);
            }
        });
    }
}
