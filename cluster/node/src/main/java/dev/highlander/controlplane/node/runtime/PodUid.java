package dev.highlander.controlplane.node.runtime;

import java.util.regex.Pattern;

/**
 * A pod's UID. Runtimes identify pods only by UID, because names are reused.
 *
 * @param value 1 to 128 letters, digits, dots, underscores and dashes, without a leading dot, because it becomes a
 *     directory name
 */
public record PodUid(String value) implements Comparable<PodUid> {
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}");

    public PodUid {
        if (!FORM.matcher(value).matches()) {
            throw new IllegalArgumentException("not a pod's uid: '" + value + "'");
        }
    }

    @Override
    public int compareTo(PodUid other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
