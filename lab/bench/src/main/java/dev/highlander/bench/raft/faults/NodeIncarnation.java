package dev.highlander.bench.raft.faults;

import dev.highlander.bench.raft.node.NodeEvent;
import dev.highlander.bench.raft.node.RaftProcess;
import dev.highlander.testkit.history.Lead;
import dev.highlander.testkit.history.Reign;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a node, from the start of its process to its exit, with the ownerships and leaderships that it
 * reported.
 */
final class NodeIncarnation {
    private final RaftProcess process;
    private final int number;
    private volatile boolean frozen;
    // When the process was stopped or killed; null while it runs. Written by the trial's thread.
    private volatile @Nullable Long ended;

    /**
     * Wraps a process.
     *
     * @param number the incarnation's number, from 1
     */
    NodeIncarnation(RaftProcess process, int number) {
        this.process = process;
        this.number = number;
    }

    RaftProcess process() {
        return process;
    }

    String id() {
        return process.id();
    }

    void frozen(boolean still) {
        frozen = still;
    }

    boolean isFrozen() {
        return frozen;
    }

    /** Records the time of the process's stop or kill, after which it no longer acts as an owner. */
    void ended(long nanos) {
        ended = nanos;
    }

    /** Whether it has acquired the lease since the given time. */
    boolean gainedSince(long nanos) {
        return process.events().stream()
                .anyMatch(event -> event.kind() == NodeEvent.Kind.GAINED && event.nanos() - nanos >= 0);
    }

    /** The intervals in which it certainly owned the lease. */
    List<Reign> reigns() {
        return reigns(id(), number, process.events(), ended == null ? OptionalLong.empty() : OptionalLong.of(ended));
    }

    /**
     * Derives the ownership intervals from a process's events.
     *
     * @param ended when the process was stopped; empty if it is running
     */
    static List<Reign> reigns(String node, int incarnation, List<NodeEvent> events, OptionalLong ended) {
        List<Reign> reigns = new ArrayList<>();
        for (NodeEvent gain : events) {
            if (gain.kind() == NodeEvent.Kind.GAINED) {
                long epoch = gain.number(0);
                reigns.add(new Reign(node, incarnation, epoch, gain.nanos(), until(gain, epoch, events, ended)));
            }
        }
        return reigns;
    }

    /** The end of an ownership: the earliest of its last deadline, its reported loss, and the process's end. */
    private static long until(NodeEvent gain, long epoch, List<NodeEvent> events, OptionalLong ended) {
        long from = gain.nanos();
        // Compare differences, since monotonic clock readings may be negative.
        long length = 0;
        for (NodeEvent event : events) {
            if (event.kind() == NodeEvent.Kind.HOLDS && event.number(0) == epoch) {
                length = Math.max(length, event.number(1) - from);
            }
        }
        for (NodeEvent event : events) {
            if (event.kind() == NodeEvent.Kind.LOST && event.number(0) == epoch) {
                length = Math.min(length, event.nanos() - from);
            }
        }
        if (ended.isPresent()) {
            length = Math.min(length, ended.getAsLong() - from);
        }
        return from + Math.max(0, length);
    }

    /** The terms in which it was the leader. */
    List<Lead> leads() {
        List<Lead> leads = new ArrayList<>();
        for (NodeEvent event : process.events()) {
            if (event.kind() == NodeEvent.Kind.PLACE) {
                NodeEvent.Place place = event.place();
                if (place.role().equals("LEADER") && place.ready() && place.leader().equals(id())) {
                    leads.add(new Lead(id(), number, place.term(), event.nanos()));
                }
            }
        }
        return leads;
    }
}
