package dev.highlander.reconcile;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request that RBAC denied, as opposed to a 403 of admission or of a quota. Prints as one line with verb, resource
 * and remedy.
 *
 * @param group the API group; empty for the core group
 * @param namespace empty at the cluster scope
 */
public record MissingPermission(String user, String verb, String resource, String group, String namespace) {
    /** The authorizer's message; the Status of a denial has no fields for these. */
    private static final Pattern DENIAL = Pattern.compile("User \"([^\"]*)\" cannot (\\S+) resource \"([^\"]*)\" "
            + "in API group \"([^\"]*)\"(?: in the namespace \"([^\"]*)\")?");
    private static final int DEEPEST_CAUSE = 16;

    /** Returns the denial that a failure or one of its causes reports. */
    public static Optional<MissingPermission> in(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < DEEPEST_CAUSE; depth++) {
            Optional<MissingPermission> found = in(String.valueOf(cause.getMessage()));
            if (found.isPresent()) {
                return found;
            }
            cause = cause.getCause();
        }
        return Optional.empty();
    }

    /** Returns the denial that a message quotes. */
    public static Optional<MissingPermission> in(String message) {
        Matcher denial = DENIAL.matcher(message);
        return denial.find()
                ? Optional.of(new MissingPermission(denial.group(1), denial.group(2), denial.group(3), denial.group(4),
                        denial.group(5) == null ? "" : denial.group(5)))
                : Optional.empty();
    }

    /** Explains the RBAC denial that a message quotes. Returns any other message unchanged. */
    public static String explain(String message) {
        return in(message).map(MissingPermission::toString).orElse(message);
    }

    @Override
    public String toString() {
        return "missing permission: %s cannot %s %s %s; bind it to a %s with {apiGroups: [\"%s\"], resources: [%s], verbs: [%s]}"
                .formatted(user, verb, resource, namespace.isEmpty() ? "cluster-wide" : "in namespace " + namespace,
                        namespace.isEmpty() ? "ClusterRole" : "Role", group, resource,
                        verb.equals("list") ? "list, watch" : verb);
    }
}
