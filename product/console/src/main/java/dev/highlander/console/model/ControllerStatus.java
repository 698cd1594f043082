package dev.highlander.console.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The status of a controller and of the leader election.
 *
 * @param id this controller's id
 * @param tenant its tenant
 * @param clusterName the cluster that it manages
 * @param version its version
 * @param buildInfo identifies its build
 * @param startedAt its start time
 * @param state whether it is degraded
 * @param leadership the state of the election
 * @param store the lease store
 * @param clusterHealthy whether the API server is reachable
 * @param lastError the last error; empty if there is none
 */
public record ControllerStatus(String id, String tenant, String clusterName, String version, String buildInfo,
        Instant startedAt,
        State state, Leadership leadership, StoreView store, boolean clusterHealthy, String lastError) {

    /** A controller's health. */
    public enum State {
        /** Fully operational. */
        Normal,
        /** Impaired, such as by an unreachable lease store or API server. */
        Degraded
    }

    /**
     * The state of the leader election.
     *
     * @param isLeader whether this controller is the leader
     * @param epoch the current epoch, as far as this controller knows
     * @param currentLeader the leader's id; empty if unknown
     * @param lastLeader the previous leader's id; empty if there was none
     * @param leaderSince since when this controller leads, if it does
     * @param lastTransition when leadership last changed, if it ever did
     * @param lastReason why it changed last; empty if it never did
     * @param transitions how often it changed, as this controller saw it
     * @param failovers how often it changed because a leader was lost
     * @param timeToLive the lease duration
     * @param remaining how long this controller may still act without a renewal; zero if it does not lead
     */
    public record Leadership(boolean isLeader, long epoch, String currentLeader, String lastLeader,
            Optional<Instant> leaderSince,
            Optional<Instant> lastTransition, String lastReason, long transitions, long failovers, Duration timeToLive,
            Duration remaining) {}
}
