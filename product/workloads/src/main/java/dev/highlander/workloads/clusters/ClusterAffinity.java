package dev.highlander.workloads.clusters;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The lease store as a controller's elector sees it: leadership stays in the active cluster. While another cluster has the right to run the workloads,
 * a controller gets the leader lease only by invitation, which is a short lease in its name. So a restart or crash of a leader moves nothing.
 *
 * <p>Thread-safe. Closing it leaves the store open.
 */
public final class ClusterAffinity implements LeaseStore {
    /** How soon the elector asks again while nobody leads. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final ActiveCluster.Member member;
    private final LeaseStore store;
    private final Supplier<String> tokens;
    private final LeaseName invitation;
    private volatile boolean invited;

    /**
     * Wraps a store.
     *
     * @param tokens gives a new holder token each time
     */
    public ClusterAffinity(ActiveCluster.Member member, LeaseStore store, Supplier<String> tokens) {
        this.member = member;
        this.store = store;
        this.tokens = tokens;
        this.invitation = LeaseName.of(ActiveCluster.right(member.tenant()) + ":invitation");
    }

    /** Lets a controller of any cluster take the leader lease for a while, and with it the workloads. Replaces an earlier invitation. */
    public CompletionStage<List<LeaseAnswer>> invite(String controller) {
        return store.read(invitation).thenCompose(earlier -> {
            List<LeaseRequest> steps = new ArrayList<>(release(earlier));
            steps.add(new LeaseRequest.Acquire(invitation, HolderId.of(controller, tokens.get()), member.claimTtl()));
            return store.submit(steps);
        });
    }

    /** Whether the latest attempt to take the leader lease was made on an invitation. */
    public boolean invited() {
        return invited;
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        // An elector sends one request at a time.
        return batch.size() == 1 && batch.getFirst() instanceof LeaseRequest.Acquire acquire
                ? acquire(acquire)
                : store.submit(batch);
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        return store.changes(leases, listener);
    }

    @Override
    public void close() {}

    private CompletionStage<List<LeaseAnswer>> acquire(LeaseRequest.Acquire request) {
        // The leader lease first: a leader invites before it releases.
        return store.submit(List.of(new LeaseRequest.Read(request.lease()),
                new LeaseRequest.Read(ActiveCluster.right(member.tenant())),
                new LeaseRequest.Read(invitation))).thenCompose(read -> {
                    Lease leader = ActiveCluster.lease(read.get(0));
                    HolderId active = ActiveCluster.lease(read.get(1)).holder();
                    HolderId guest = ActiveCluster.lease(read.get(2)).holder();
                    invited = guest != null && guest.name().equals(member.controller());
                    if (invited || active == null || member.isHere(active)
                            || request.holder().equals(leader.holder())) {
                        return store.submit(List.of(request));
                    }
                    return CompletableFuture.completedFuture(List.of(new LeaseAnswer.Held(
                            leader.isFree()
                                    ? new Lease(leader.name(), leader.epoch(), null, active.name(), RETRY)
                                    : leader)));
                });
    }

    /** The step that frees a lease, if it is held. */
    static List<LeaseRequest> release(Lease lease) {
        HolderId holder = lease.holder();
        return holder == null
                ? List.of()
                : List.of(new LeaseRequest.Release(lease.name(), holder, lease.epoch(), null, Duration.ZERO));
    }
}
