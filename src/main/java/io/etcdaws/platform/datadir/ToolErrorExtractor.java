package io.etcdaws.platform.datadir;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the reason in the output of etcd or its tools, which ends with a stack trace or with advice that does not apply here. */
final class ToolErrorExtractor {
    private static final Pattern LOGGED =
            Pattern.compile("\"level\":\"(?:panic|fatal)\".*?\"msg\":\"([^\"]*)\"(?:.*?\"error\":\"([^\"]*)\")?");
    private static final Pattern PRINTED = Pattern.compile("(?m)^(?:panic|Error|fatal error|runtime/cgo): (.*)");
    private static final Pattern OF_RUNTIME = Pattern.compile("(?m)^(?:fatal error|runtime/cgo): ");
    private static final Pattern OF_MACHINE = Pattern.compile(
            "(lack of|out of|cannot allocate) memory|no space left on device|disk quota exceeded|input/output error");
    private static final int LONGEST = 300;

    /** The number of a signal is added to this exit code. */
    private static final int SIGNALLED = 128;

    private static final int KILLED = SIGNALLED + 9;

    private ToolErrorExtractor() {}

    /** Whether a reason names the disk or the memory of this machine. */
    static boolean blamesMachine(String reason) {
        return OF_MACHINE.matcher(reason).find();
    }

    static String reason(int exitCode, String output) {
        if (exitCode > SIGNALLED) {
            return exitCode == KILLED
                    ? "it was killed, probably for lack of memory"
                    : "it was ended by signal " + (exitCode - SIGNALLED);
        }
        return output.isBlank() ? "it exited with code " + exitCode + ", and printed nothing" : reason(output);
    }

    static boolean isOwnError(int exitCode, String output) {
        return exitCode <= SIGNALLED
                && !OF_RUNTIME.matcher(output).find()
                && (LOGGED.matcher(output).find() || PRINTED.matcher(output).find());
    }

    static String reason(String output) {
        Matcher logged = LOGGED.matcher(output);
        Matcher printed = PRINTED.matcher(output);
        String reason;
        if (logged.find()) {
            reason = logged.group(1) + (logged.group(2) == null ? "" : ": " + logged.group(2));
        } else {
            reason = printed.find() ? printed.group(1) : output.lines().reduce("no output", (_, later) -> later);
        }
        return reason.substring(0, Math.min(LONGEST, reason.length())).strip();
    }
}
