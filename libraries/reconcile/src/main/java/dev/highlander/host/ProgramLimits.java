package dev.highlander.host;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How many host programs a server runs at once. Each limit has a tenth more places that only runs may take, so workers
 * never keep a job from running.
 *
 * <p>A Node states the limits as two extended resources, and its {@code pods} then apply only to pods with an image.
 * A scheduler of 0.9.0 ignores both resources, and so counts every pod against {@code pods}.
 *
 * @param programs the limit for all host programs
 * @param failover the limit for those among them that have {@code failover}
 */
public record ProgramLimits(int programs, int failover) {
    public static final ProgramLimits DEFAULT = new ProgramLimits(1000, 1000);
    public static final String PROGRAMS_OPTION = "--max-programs";
    public static final String FAILOVER_OPTION = "--max-failover-programs";
    /** How each of the messages of {@link #exceededBy} begins. */
    public static final String TOO_MANY = "Too many host programs";

    static final String PROGRAMS_RESOURCE = "highlander.plexobject.io/host-programs";
    static final String FAILOVER_RESOURCE = "highlander.plexobject.io/failover-programs";

    /** The extended resources of a Node with these limits. */
    public Map<String, Integer> asResources() {
        return Map.of(PROGRAMS_RESOURCE, programs, FAILOVER_RESOURCE, failover);
    }

    /** Names the limit and its option if more programs do not fit beside the present ones; null if they do. */
    public @Nullable String exceededBy(ProgramCount present, ProgramCount more) {
        if (exceeds(present.all(), more.all(), places(programs))
                || exceeds(present.workers(), more.workers(), programs)) {
            return TOO_MANY + " (the limit is " + programs + "; raise it with " + PROGRAMS_OPTION + ")";
        }
        if (exceeds(present.failover(), more.failover(), places(failover))
                || exceeds(present.failoverWorkers(), more.failoverWorkers(), failover)) {
            return TOO_MANY + " with failover (the limit is " + failover + "; raise it with " + FAILOVER_OPTION + ")";
        }
        return null;
    }

    private static int places(int limit) {
        return limit + Math.ceilDiv(limit, 10);
    }

    /** A server can be past a limit that was lowered, which must not keep out programs that the limit does not count. */
    private static boolean exceeds(int present, int more, int limit) {
        return more > 0 && present + more > limit;
    }
}
