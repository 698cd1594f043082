package dev.highlander.bench.raft.node;

import dev.highlander.ownership.raft.RaftReplica;
import dev.highlander.ownership.raft.RaftStatus;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Polls a node's role and reports changes, because there is no callback for the start of an election. */
final class RoleReporter implements AutoCloseable {
    private final RaftReplica replica;
    private final Consumer<NodeEvent.Place> changed;
    private final Thread thread;
    private volatile long every;
    private volatile boolean closed;
    // Confined to the polling thread.
    private NodeEvent.@Nullable Place last;

    private RoleReporter(RaftReplica replica, Duration every, Consumer<NodeEvent.Place> changed) {
        this.replica = replica;
        this.every = every.toNanos();
        this.changed = changed;
        this.thread = Thread.ofPlatform().name("role-watch").daemon().unstarted(this::run);
    }

    /**
     * Starts the polling thread.
     *
     * @param every the polling interval; zero disables polling
     */
    static RoleReporter start(RaftReplica replica, Duration every, Consumer<NodeEvent.Place> changed) {
        RoleReporter watch = new RoleReporter(replica, every, changed);
        watch.thread.start();
        return watch;
    }

    /** Changes the polling interval. Zero disables polling. */
    void every(Duration interval) {
        every = interval.toNanos();
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!closed) {
            long pause = every;
            if (pause == 0) {
                LockSupport.park(this);
                continue;
            }
            NodeEvent.Place now = look(replica);
            if (!now.equals(last)) {
                last = now;
                changed.accept(now);
            }
            LockSupport.parkNanos(this, pause);
        }
    }

    /**
     * Reads a state that belongs to a single term. This works because a node leaves its role before it enters a new
     * term.
     */
    private static NodeEvent.Place look(RaftReplica replica) {
        while (true) {
            long term = replica.term();
            RaftStatus.Role role = replica.role();
            String leader = replica.leader();
            boolean ready = replica.leads();
            if (replica.term() == term) {
                return new NodeEvent.Place(role.name(), ready, term, leader == null ? "" : leader);
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
