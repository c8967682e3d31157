package io.etcdaws.platform.cli;

/** The command line is wrong. The message is one line, and a hint at the command's help is added to it. */
public final class Misuse extends Exception {
    public Misuse(String problem) {
        super(problem);
    }
}
