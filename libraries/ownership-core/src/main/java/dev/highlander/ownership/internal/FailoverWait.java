package dev.highlander.ownership.internal;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Delays new grants for one TTL after the store's server has failed over.
 *
 * <p>A promoted replica may lack the latest grants and renewals, so a lease that looks free there may still have a
 * holder. Renewals are not delayed, because a holder renews only before its deadline.
 *
 * <p>The same wait applies when a server starts without data, because a new server looks like one that has lost its
 * data.
 *
 * @param elapsed a lower bound for the time since the failover or the start, measured before the batch is sent
 */
public record FailoverWait(Cause cause, Duration elapsed) {
    /** The longest wait. Some leases have a TTL of days, such as ShedLock's, and must not be blocked for that long. */
    public static final Duration LONGEST = Duration.ofMinutes(5);
    /** For a server that has had no failover. */
    public static final FailoverWait NONE = new FailoverWait(LONGEST);
    /** The system property, and the Spring Boot property, with which tests turn the wait after a server's start off. */
    public static final String RESTART_PROPERTY = "highlander.restart-wait";

    /** Why a server may have forgotten a holder. */
    public enum Cause {
        FAILOVER("failover"), RESTART("store-restart");

        private final String reservedFor;

        Cause(String reservedFor) {
            this.reservedFor = reservedFor;
        }

        /** The name for which a free lease appears to be reserved during the wait. */
        public String reservedFor() {
            return reservedFor;
        }

        /** Whether a lease was refused because of this wait. */
        public boolean delays(Lease lease) {
            return lease.epoch().equals(Epoch.NONE) && reservedFor.equals(lease.successor());
        }
    }

    /** The wait after a failover. */
    public FailoverWait(Duration elapsed) {
        this(Cause.FAILOVER, elapsed);
    }

    /** The default of each store's {@code restartWait}: true, unless the system property says otherwise. */
    public static boolean restartWaitByDefault() {
        String value = System.getProperty(RESTART_PROPERTY, "true");
        if (!value.equals("true") && !value.equals("false")) {
            throw new IllegalArgumentException(RESTART_PROPERTY + ": '" + value + "', expected true or false");
        }
        return value.equals("true");
    }

    /** Logs why a server that has just started grants nothing; says nothing once every wait is over. */
    public static void logRestart(Logger log, String store, Duration uptime) {
        if (uptime.compareTo(LONGEST) < 0) {
            log.warn(
                    "store={} event=restart-wait uptime={}s reason=\"the server is new or may have lost leases that are still"
                            + " held\" effect=\"a lease is granted once the server has been up for its TTL, or for {} minutes\""
                            + " hint=\"in tests, set -D{}=false\"",
                    store, uptime.toSeconds(), LONGEST.toMinutes(), RESTART_PROPERTY);
        }
    }

    /**
     * Returns the batch with a read in place of each acquisition that must wait. An earlier release of the same lease
     * also becomes a read, so that a caller that swaps one grant for another does not lose both.
     */
    public List<LeaseRequest> restrict(List<LeaseRequest> batch) {
        if (elapsed.compareTo(LONGEST) >= 0) {
            return batch;
        }
        List<LeaseRequest> restricted = new ArrayList<>(batch);
        Set<LeaseName> refused = new HashSet<>();
        for (int i = batch.size() - 1; i >= 0; i--) {
            LeaseRequest request = batch.get(i);
            if ((request instanceof LeaseRequest.Acquire acquire && remaining(acquire).isPositive())
                    || (request instanceof LeaseRequest.Release && refused.contains(request.lease()))) {
                refused.add(request.lease());
                restricted.set(i, new LeaseRequest.Read(request.lease()));
            }
        }
        return restricted;
    }

    /** The response to a request of the original batch, given the store's response to what was sent in its place. */
    public LeaseAnswer answer(LeaseRequest request, LeaseAnswer response) {
        if (!(response instanceof LeaseAnswer.State(Lease lease))) {
            return response;
        }
        if (request instanceof LeaseRequest.Acquire acquire) {
            // The latest epoch may be the asking claim's own, from a grant whose response was lost. It must not take that for another's.
            return new LeaseAnswer.Held(lease.isFree() || acquire.holder().equals(lease.holder())
                    ? new Lease(lease.name(), Epoch.NONE, null, cause.reservedFor(), remaining(acquire))
                    : lease);
        }
        return request instanceof LeaseRequest.Release ? new LeaseAnswer.Released(false) : response;
    }

    private Duration remaining(LeaseRequest.Acquire acquire) {
        return (acquire.ttl().compareTo(LONGEST) < 0 ? acquire.ttl() : LONGEST).minus(elapsed);
    }
}
