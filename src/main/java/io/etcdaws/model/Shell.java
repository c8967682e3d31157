package io.etcdaws.model;

import io.etcdaws.model.advice.ShellCommand;

/** Writes names into commands that an operator may paste into a shell. */
public final class Shell {
    private Shell() {}

    /** One word that a shell does not expand. Plain names stay as they are. */
    public static String quote(String text) {
        return ShellCommand.quote(text);
    }
}
