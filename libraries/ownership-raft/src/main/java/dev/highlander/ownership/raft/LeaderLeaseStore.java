package dev.highlander.ownership.raft;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A lease store that grants a Raft group's leases only on the node that leads the group. The owner and the Raft leader
 * then fail together, and a renewal needs no extra hop. Other nodes respond "held" locally, and notify their candidates
 * when they become the leader.
 */
public final class LeaderLeaseStore implements LeaseStore {
    private final BooleanSupplier leads;
    private final LeaseStore leases;
    private final Function<LeaseName, Lease> known;

    LeaderLeaseStore(RaftReplica replica) {
        this(replica::leads, replica.leases(), replica::lease);
    }

    /**
     * Wraps a group's leases.
     *
     * @param leads whether this node is the Raft leader and accepts commands
     * @param leases the underlying store, which is closed with this one
     * @param known this node's copy of a lease, which may be stale
     */
    public LeaderLeaseStore(BooleanSupplier leads, LeaseStore leases, Function<LeaseName, Lease> known) {
        this.leads = leads;
        this.leases = leases;
        this.known = known;
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        if (leads.getAsBoolean()) {
            return leases.submit(batch).thenApply(answers -> accepted(batch, answers));
        }
        List<LeaseRequest> sent = batch.stream().filter(step -> !(step instanceof LeaseRequest.Acquire)).toList();
        if (sent.isEmpty()) {
            return CompletableFuture.completedFuture(merge(batch, List.of()));
        }
        return leases.submit(sent).thenApply(answers -> merge(batch, answers));
    }

    @Override
    public Subscription changes(Collection<LeaseName> names, Consumer<LeaseName> listener) {
        return leases.changes(names, listener);
    }

    @Override
    public void close() {
        leases.close();
    }

    /**
     * Discards grants that arrive after this node has lost the Raft leadership, as when the new leader committed the
     * request. The elector has already been notified of the leader change, so it would never hand such a lease over. To
     * the elector, this looks like a lost response.
     */
    private List<LeaseAnswer> accepted(List<LeaseRequest> batch, List<LeaseAnswer> answers) {
        if (leads.getAsBoolean()) {
            return answers;
        }
        List<LeaseAnswer> accepted = new ArrayList<>(answers);
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i) instanceof LeaseRequest.Acquire acquire && answers.get(i) instanceof LeaseAnswer.Granted) {
                accepted.set(i, new LeaseAnswer.Held(heldElsewhere(acquire)));
            }
        }
        return accepted;
    }

    private List<LeaseAnswer> merge(List<LeaseRequest> batch, List<LeaseAnswer> answers) {
        List<LeaseAnswer> merged = new ArrayList<>(batch.size());
        int next = 0;
        for (LeaseRequest step : batch) {
            if (step instanceof LeaseRequest.Acquire acquire) {
                merged.add(new LeaseAnswer.Held(heldElsewhere(acquire)));
            } else {
                merged.add(answers.get(next++));
            }
        }
        return merged;
    }

    /**
     * The lease to report on a follower: held for a full TTL, by the locally known holder.
     *
     * <p>The elector assumes that a reported epoch belongs to another holder. An epoch that may be the caller's own,
     * from a grant whose response was lost, is therefore omitted: a repeated grant of that epoch would look like data
     * loss in the store.
     */
    private Lease heldElsewhere(LeaseRequest.Acquire asked) {
        Lease seen = known.apply(asked.lease());
        HolderId holder = seen.holder();
        return holder == null || holder.equals(asked.holder())
                ? new Lease(asked.lease(), Epoch.NONE, null, null, asked.ttl())
                : new Lease(asked.lease(), seen.epoch(), holder, seen.successor(), asked.ttl());
    }
}
