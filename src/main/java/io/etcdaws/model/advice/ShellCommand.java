package io.etcdaws.model.advice;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A command that an operator is advised to run. Only a {@link Fix} prints it. {@link EtcdAwsCommand} and {@link ExternalCommand} list the simple
 * ones, and a command with many options is a record in the rules of its feature.
 */
public interface ShellCommand {
    /** A word that a shell does not expand. */
    Pattern PLAIN = Pattern.compile("[\\w@%+:,./-][\\w@%+:,./=-]*");

    /** The program and its arguments, without quotes. */
    List<String> words();

    /** As it is pasted into a shell. */
    default String line() {
        return words().stream().map(ShellCommand::quote).collect(Collectors.joining(" "));
    }

    /** Makes one word of any text. Plain names stay as they are. */
    static String quote(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
