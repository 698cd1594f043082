package dev.highlander.guard.internal;

import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.lease.Json;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The agent's part of {@code highlander drill}: on request it does nothing for two leases, as if it hung, so the gate stops the program at its deadline.
 * The request names the holder's claim and is followed once, so one that is left behind has no effect.
 */
public final class Drill {
    /** The annotation of the Lease that asks for a drill. */
    public static final String ANNOTATION = "guard.highlander.plexobject.io/drill";
    /** The log line at the start, which the claim follows. */
    public static final String STARTED = "drill: no longer renewing the lease claim=";
    /** The log line when no process of the program is left, which the claim follows. */
    public static final String STOPPED = "drill: the program has stopped claim=";
    /** How often to call {@link #pausesAgent} while it returns true. */
    public static final Duration POLL = Duration.ofMillis(10);

    private final Supplier<Optional<GateStatus>> claims;
    private final Duration length;
    private final TimeSource time;
    private final Consumer<String> log;
    private volatile String requested = "";
    private String seen = "";
    private String claim = "";
    private long startedAt;
    private boolean stopped;

    /** For a pod whose claim this supplies. */
    public Drill(Supplier<Optional<GateStatus>> claims, Duration lease, TimeSource time, Consumer<String> log) {
        this.claims = claims;
        this.length = lease.multipliedBy(2);
        this.time = time;
        this.log = log;
    }

    /** Takes a line of the Lease's watch. Thread-safe. */
    public void announce(String event) throws IOException {
        if (event.contains(ANNOTATION)) {
            requested = Json.flatten(event, "object")
                    .getOrDefault("/metadata/annotations/" + ANNOTATION.replace("/", "~1"), "");
        }
    }

    /** Whether the agent is to skip its step. Call it from the agent's thread. */
    public boolean pausesAgent() {
        String request = requested;
        if (!request.equals(seen)) {
            claims.get().ifPresent(status -> {
                seen = request;
                if (status.id().equals(request) && status.state() == GateStatus.State.RUNNING) {
                    claim = request;
                    startedAt = time.nanos();
                    stopped = false;
                    log.accept(STARTED + claim);
                }
            });
        }
        if (claim.isEmpty()) {
            return false;
        }
        if (!stopped && claims.get().filter(status -> !status.id().equals(claim) || status.ended()
                || status.liveness() == GateStatus.Liveness.DEAD).isPresent()) {
            stopped = true;
            log.accept(STOPPED + claim);
        }
        if (time.since(startedAt).compareTo(length) >= 0) {
            claim = "";
        }
        return !claim.isEmpty();
    }
}
