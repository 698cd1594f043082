package dev.highlander.controlplane.node.internal;

import java.util.Map;
import java.util.TreeMap;

/**
 * Java takes the encoding of paths and arguments from its locale, so the launchers set {@code LC_ALL=C.UTF-8}. Programs
 * must not inherit that.
 */
public final class CallerLocale {
    /** Set by the launchers to the {@code LC_ALL} of their caller; empty if it had none. */
    private static final String SAVED = "HIGHLANDER_CALLER_LC_ALL";

    private CallerLocale() {}

    /** A copy of this process's variables, with the locale that its launcher was given. */
    public static Map<String, String> restore(Map<String, String> environment) {
        Map<String, String> variables = new TreeMap<>(environment);
        String saved = variables.remove(SAVED);
        if (saved != null) {
            variables.put("LC_ALL", saved);
            variables.remove("LC_ALL", "");
        }
        return variables;
    }
}
