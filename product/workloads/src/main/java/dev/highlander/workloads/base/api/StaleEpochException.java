package dev.highlander.workloads.base.api;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A write was withheld or rejected because a newer leader has written. Nothing has changed. */
public final class StaleEpochException extends RuntimeException {
    private static final long serialVersionUID = 1;
    /** The common suffix of the policies in {@code deploy/fencing}, which the embedded API server uses too. */
    private static final String POLICIES = ".highlander.plexobject.io' ";
    private static final String FENCE = "'fence" + POLICIES;

    private static final Pattern FENCED_AT = Pattern.compile(" is fenced at epoch ([0-9]{1,18})(?![0-9])");

    private final boolean tenantWide;

    /**
     * An exception for the tenant's fence if {@code tenantWide} is set, else for one object, on which anybody might have written an epoch.
     */
    public StaleEpochException(String message, boolean tenantWide) {
        super(message);
        this.tenantWide = tenantWide;
    }

    /** The exception for a rejection by the fencing policies; empty for any other error. */
    public static Optional<StaleEpochException> in(KubernetesClientException rejection) {
        String message = rejection.getStatus() == null || rejection.getStatus().getMessage() == null
                ? String.valueOf(rejection.getMessage())
                : rejection.getStatus().getMessage();
        boolean stale = rejection.getCode() == 403 && message.contains(POLICIES) && message.contains(" is stale: ");
        return stale ? Optional.of(new StaleEpochException(message, message.contains(FENCE))) : Optional.empty();
    }

    public boolean tenantWide() {
        return tenantWide;
    }

    /** The epoch of the tenant's fence, if the rejection names it. */
    public OptionalLong fenced() {
        Matcher found = FENCED_AT.matcher(String.valueOf(getMessage()));
        return tenantWide && found.find() ? OptionalLong.of(Long.parseLong(found.group(1))) : OptionalLong.empty();
    }
}
