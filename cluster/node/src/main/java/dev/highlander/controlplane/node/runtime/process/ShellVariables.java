package dev.highlander.controlplane.node.runtime.process;

import java.util.regex.Pattern;

/** Tells which variables a start script can export. It passes the others to {@code env}, whose arguments every user can see. */
final class ShellVariables {
    private static final Pattern VALID = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    /** Bash or dash makes these read-only, computes them, checks their values, or warns of a locale that is not installed. */
    private static final Pattern SHELLS_OWN = Pattern
            .compile("BASH(|OPTS|PID|_.*)|COMP_WORDBREAKS|DIRSTACK|EPOCH(REALTIME|SECONDS)"
                    + "|E?UID|FUNCNAME|FUNCNEST|GROUPS|HISTCMD|LC_(ALL|COLLATE|CTYPE|MESSAGES|NUMERIC|TIME)|LINENO|OPTIND|PIPESTATUS|PPID"
                    + "|S?RANDOM|SECONDS|SHELLOPTS|SHLVL|_");

    private ShellVariables() {}

    static boolean canExport(String name) {
        return VALID.matcher(name).matches() && !SHELLS_OWN.matcher(name).matches();
    }
}
