package dev.highlander.workloads.report.notify;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cause, split into its summary and the program's output that it quotes. Output can be private, so only some receivers get it.
 *
 * <p>For example, {@code Liveness probe failed: no such table} has the summary {@code Liveness probe failed}. A cause arrives as
 * one text, from a kubelet's event or from a stored status, so it has to be parsed.
 */
record CauseParts(String summary, Optional<String> output) {
    /** A kubelet quotes a probe or a hook. After an exit, a status that version 0.6.0 has stored quotes the termination message. */
    private static final String FAILURE = "(probe failed|Hook failed|exited with (?:code )?\\d+|ended by signal \\d+)";
    /** Such as {@code (OOMKilled)}. After the two excluded reasons the text is the runtime's, because the program never ran. */
    private static final String OPTIONAL_REASON = "( \\((?!StartError|ContainerCannotRun)\\w+\\))?";
    private static final Pattern BEFORE_OUTPUT = Pattern.compile("(?<failure>" + FAILURE + OPTIONAL_REASON + "): ");

    static CauseParts of(String cause) {
        Matcher match = BEFORE_OUTPUT.matcher(cause);
        if (!match.find()) {
            return new CauseParts(cause, Optional.empty());
        }
        return new CauseParts(cause.substring(0, match.end("failure")), Optional.of(cause.substring(match.end())));
    }
}
