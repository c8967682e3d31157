package io.etcdaws.platform.cli;

import io.etcdaws.platform.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Prints the man page, which is made from the commands. */
public final class ManualCommand implements ReadOnlyCommand {
    @Override
    public CommandUsage usage() {
        return CommandUsage.of("manual", "Print the man page. The packages install it.")
                .withExample("manual | man -l -", "Read the manual without a package.");
    }

    @Override
    public CommandReport run(CommandSession session) {
        List<String> lines = new ArrayList<>(List.of(
                ".TH ETCD-AWS 8 \"\" \"etcd-aws " + Version.read() + "\"",
                ".SH NAME",
                "etcd-aws \\- run etcd on an AWS auto scaling group"));
        session.commands().all().forEach(command -> describe(command, lines));
        return CommandReport.of(lines, Map.of("manual", String.join("\n", lines)));
    }

    private static void describe(Command command, List<String> lines) {
        CommandUsage usage = command.usage();
        lines.add(".SH " + escape(usage.fullName()));
        lines.add(escape(usage.summary()));
        usage.details().forEach(paragraph -> lines.addAll(List.of(".PP", escape(paragraph))));
        usage.arguments().forEach(argument -> addItem(argument.label(), argument.description(), lines));
        for (Option<?> option : CommandTree.optionsOf(command)) {
            addItem((option.name() + " " + option.label()).strip(), option.description(), lines);
        }
        usage.examples().forEach(it -> addItem(("$ etcd-aws " + it.arguments()).strip(), it.effect(), lines));
    }

    private static void addItem(String term, String meaning, List<String> lines) {
        lines.addAll(List.of(".TP", "\\fB" + escape(term) + "\\fR", escape(meaning)));
    }

    /** In roff, a backslash starts a command, and so does a dot or an apostrophe at the start of a line. */
    private static String escape(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-").replaceAll("(?m)^(?=[.'])", "\\\\&");
    }
}
