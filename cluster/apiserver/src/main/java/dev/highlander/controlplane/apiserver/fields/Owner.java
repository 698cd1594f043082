package dev.highlander.controlplane.apiserver.fields;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a field manager's entry in {@code managedFields}. Not related to owner references.
 *
 * @param name the manager
 * @param operation how the fields were set
 * @param apiVersion the version in which they were set
 * @param subresource the subresource through which they were set, or empty
 */
public record Owner(String name, Operation operation, String apiVersion, String subresource) {
    private static final int MAX_NAME = 128;

    /** How fields are set. */
    public enum Operation {
        /** Server-side apply, which owns the fields that it specifies. */
        APPLY("Apply"),
        /** Any other write, which owns the fields that it changes. */
        UPDATE("Update");

        private final String word;

        Operation(String word) {
            this.word = word;
        }

        /** The value in managedFields. */
        public String word() {
            return word;
        }
    }

    /**
     * Returns the manager name for a request: its {@code fieldManager}, or else the prefix of its User-Agent.
     *
     * @param fieldManager the request's parameter, or null
     * @param userAgent the request's header, or null
     */
    public static String nameOf(@Nullable String fieldManager, @Nullable String userAgent) {
        if (fieldManager != null && !fieldManager.isEmpty()) {
            return fieldManager;
        }
        String agent = userAgent == null ? "" : userAgent;
        int slash = agent.indexOf('/');
        StringBuilder name = new StringBuilder();
        (slash < 0 ? agent : agent.substring(0, slash)).codePoints()
                .filter(c -> !Character.isISOControl(c) && c != 0xFFFD)
                .limit(MAX_NAME)
                .forEach(name::appendCodePoint);
        return name.isEmpty() ? "unknown" : name.toString();
    }

    /** Whether both identify the same entry. The apiVersion is ignored for Apply entries. */
    boolean isSameAs(Owner other) {
        return name.equals(other.name) && operation == other.operation && subresource.equals(other.subresource)
                && (operation == Operation.APPLY || apiVersion.equals(other.apiVersion));
    }
}
