package io.etcdaws.platform.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Prints the shell completion, which is made from the commands. */
public final class CompletionCommand implements ReadOnlyCommand {
    private static final String FUNCTION = """
            )
            _etcd_aws() {
                local word command=etcd-aws
                for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                    if [[ -n ${_etcd_aws_words["$command $word"]:-} ]]; then command+=" $word"; fi
                done
                mapfile -t COMPREPLY < <(compgen -W "${_etcd_aws_words["$command"]}" -- "${COMP_WORDS[COMP_CWORD]}")
            }
            complete -o default -F _etcd_aws etcd-aws
            """;

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("completion", "Print the completion for bash. The packages install it.")
                .withExample("completion >> ~/.bash_completion", "Complete commands and options without a package.");
    }

    @Override
    public CommandReport run(CommandSession session) {
        StringBuilder script = new StringBuilder("declare -gA _etcd_aws_words=(\n");
        for (Command command : session.commands().all()) {
            List<String> words =
                    new ArrayList<>(session.commands().below(command).keySet());
            if (command.usage().name().isEmpty()) {
                words.add(HelpFormatter.WORD);
            }
            CommandTree.optionsOf(command).forEach(option -> words.add(option.name()));
            script.append("    [\"" + command.usage().fullName() + "\"]=\"" + String.join(" ", words) + "\"\n");
        }
        String text = script + FUNCTION;
        return CommandReport.of(text, Map.of("completion", text));
    }
}
