package dev.highlander.ownership.raft;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.Reply;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A lease store that a Raft group replicates. A request is a log entry, which takes effect once a quorum has it. Leases
 * expire by a replicated monotonic clock, so the nodes' wall clocks need not agree. Each node notifies its own
 * candidates when it applies a release.
 *
 * <p>Closing the store does not close the node.
 */
public final class RaftLeaseStore implements LeaseStore {
    private final RaftReplica replica;
    private volatile boolean closed;

    RaftLeaseStore(RaftReplica replica) {
        this.replica = replica;
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        if (closed) {
            return CompletableFuture.failedFuture(new RaftException("raft group " + replica.group() + ": closed"));
        }
        if (batch.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return MessageLimits.inEntries(batch, this::append);
    }

    private CompletionStage<List<LeaseAnswer>> append(List<LeaseRequest> batch) {
        return replica.propose(new Command.Leases(batch)).thenApply(reply -> {
            if (reply instanceof Reply.Leases(List<LeaseAnswer> answers)) {
                return answers;
            }
            throw new IllegalStateException("unexpected reply to lease requests:  " + reply);
        });
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        return replica.listeners().add(leases, listener);
    }

    @Override
    public void close() {
        closed = true;
    }
}
