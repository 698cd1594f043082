package dev.highlander.console.internal;

import java.util.Locale;

/** The text that a user types to find something by its name. */
public final class NameFilter {
    private NameFilter() {}

    /** The namespace counts only if the filter, which is in lower case, has a slash. Otherwise "de" would find all of {@code default}. */
    public static boolean matches(String namespace, String name, String filter) {
        return (filter.contains("/") ? namespace + "/" + name : name).toLowerCase(Locale.ROOT).contains(filter);
    }
}
