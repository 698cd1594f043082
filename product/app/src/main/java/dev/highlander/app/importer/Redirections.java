package dev.highlander.app.importer;

import java.util.regex.Pattern;

/** Finds commands whose errors never reach the log. */
final class Redirections {
    static final String WARNING = "warning: these redirect their errors, so `highlander logs` and notifications will not show why they fail;"
            + " remove the redirection";

    /** Standard error to a file, alone or together with standard output. */
    private static final Pattern OF_ERRORS = Pattern
            .compile("(\\s2|&)>>?+\\s*+[^&\\s]|>\\s*+[^&\\s][^|;&>]*+(?<=2)>&1");

    private Redirections() {}

    static boolean hideErrors(String shellText) {
        return OF_ERRORS.matcher(shellText).find();
    }
}
