package dev.highlander.controlplane.apiserver.admission.podsecurity;

import java.util.Locale;

/**
 * A Pod Security Standard as it was in a release of Kubernetes.
 *
 * @param level how strict it is
 * @param minor the release's minor version, or {@link #LATEST}
 */
record Standard(Level level, int minor) {
    static final int LATEST = Integer.MAX_VALUE;

    /** From the laxest to the strictest. */
    enum Level {
        PRIVILEGED, BASELINE, RESTRICTED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** As in messages: {@code "restricted:latest"}, with the quotes. */
    @Override
    public String toString() {
        return "\"" + level.label() + ":" + (minor == LATEST ? "latest" : "v1." + minor) + "\"";
    }
}
