package dev.highlander.guard.agent;

import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.internal.pod.PodGates;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Decides what follows the end of the main program in a pod that holds the lease. The pod keeps the lease, and the kubelet restarts the container,
 * unless there is evidence that another pod is to take over and can. Not thread-safe.
 */
final class MainRestarts {
    private static final Duration RECHECK = Duration.ofSeconds(2);

    private final PodGates gates;
    private final Evidence evidence;
    private final LongConsumer epochRequests;
    private final TimeSource time;
    private final Consumer<String> log;
    private String checked = "";
    private long checkedAt;

    /** The evidence that another pod is to take over. Each request takes a second at most. */
    interface Evidence {
        /** The Lease as the agent has last seen it. */
        Optional<LeaseRecord> lease();

        /** Whether the workload has standbys, or an older pod waits for this one's revision to fail. */
        boolean othersWait();

        /** Asks whether this pod is gone or terminating. */
        boolean isDeleted() throws IOException;

        /** Fails unless a successor could get the traffic now. */
        void checkTraffic() throws IOException;
    }

    /** Passes the epoch that the Lease is to exceed to {@code epochRequests}; 0 for none. */
    MainRestarts(PodGates gates, Evidence evidence, LongConsumer epochRequests, TimeSource time,
            Consumer<String> log) {
        this.gates = gates;
        this.evidence = evidence;
        this.epochRequests = epochRequests;
        this.time = time;
        this.log = log;
    }

    /** Does what is due. Returns whether the agent has something new to do. */
    boolean step() throws IOException {
        GateStatus ended = gates.endedMain().orElse(null);
        if (ended == null) {
            epochRequests.accept(0);
            return false;
        }
        boolean first = !ended.id().equals(checked);
        if ((first || time.since(checkedAt).compareTo(RECHECK) >= 0) && handsOver(ended, first)) {
            gates.drainAfter(ended);
            return true;
        }
        boolean restarting = gates.isMainWaiting();
        epochRequests.accept(restarting ? ended.epoch() : 0);
        return restarting;
    }

    private boolean handsOver(GateStatus ended, boolean first) {
        checked = ended.id();
        checkedAt = time.nanos();
        String error = "";
        try {
            if (hasSuccessor(ended)) {
                return true;
            }
        } catch (IOException e) {
            error = " error=\"" + e.getMessage() + "\"";
        }
        if (first) {
            log.accept("the program has ended; the pod keeps the lease for its restart" + error);
        }
        return false;
    }

    private boolean hasSuccessor(GateStatus ended) throws IOException {
        Optional<LeaseRecord> lease = evidence.lease();
        if (lease.filter(record -> !record.get(Field.SWITCHOVER).isEmpty()).isPresent()) {
            return true;
        }
        boolean mayMove = evidence.othersWait() && lease.filter(PausePolicy::isPaused).isEmpty();
        if ((mayMove || ended.flags().contains(GateStatus.Flag.TERMINATING)) && evidence.isDeleted()) {
            return true;
        }
        if (mayMove) {
            evidence.checkTraffic();
        }
        return mayMove;
    }
}
