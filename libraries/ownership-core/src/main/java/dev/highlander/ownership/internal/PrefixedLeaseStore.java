package dev.highlander.ownership.internal;

import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Wraps a store, and adds a prefix to the name of each lease. Closing the wrapper closes the store. */
public record PrefixedLeaseStore(LeaseStore store, String prefix) implements LeaseStore {
    /** The store itself if the prefix is empty. */
    public static LeaseStore of(LeaseStore store, String prefix) {
        return prefix.isEmpty() ? store : new PrefixedLeaseStore(store, prefix);
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        return store.submit(batch.stream().map(this::prefixed).toList())
                .thenApply(responses -> responses.stream().map(this::plain).toList());
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        return store.changes(leases.stream().map(this::prefixed).toList(), lease -> listener.accept(plain(lease)));
    }

    @Override
    public void close() {
        store.close();
    }

    private LeaseRequest prefixed(LeaseRequest request) {
        LeaseName lease = prefixed(request.lease());
        return switch (request) {
            case LeaseRequest.Acquire acquire -> new LeaseRequest.Acquire(lease, acquire.holder(), acquire.ttl());
            case LeaseRequest.Renew renew ->
                new LeaseRequest.Renew(lease, renew.holder(), renew.epoch(), renew.ttl());
            case LeaseRequest.Release release -> new LeaseRequest.Release(lease, release.holder(), release.epoch(),
                    release.successor(), release.successorGracePeriod());
            case LeaseRequest.Read ignored -> new LeaseRequest.Read(lease);
            case LeaseRequest.Advance advance -> new LeaseRequest.Advance(lease, advance.atLeast());
        };
    }

    private LeaseName prefixed(LeaseName lease) {
        return LeaseName.of(prefix + lease);
    }

    private LeaseAnswer plain(LeaseAnswer response) {
        return switch (response) {
            case LeaseAnswer.Held(Lease lease) -> new LeaseAnswer.Held(plain(lease));
            case LeaseAnswer.Spent(Lease lease) -> new LeaseAnswer.Spent(plain(lease));
            case LeaseAnswer.Lost(Lease lease) -> new LeaseAnswer.Lost(plain(lease));
            case LeaseAnswer.State(Lease lease) -> new LeaseAnswer.State(plain(lease));
            case LeaseAnswer.Granted granted -> granted;
            case LeaseAnswer.Renewed renewed -> renewed;
            case LeaseAnswer.Released released -> released;
        };
    }

    private Lease plain(Lease lease) {
        return new Lease(plain(lease.name()), lease.epoch(), lease.holder(), lease.successor(), lease.remaining());
    }

    private LeaseName plain(LeaseName lease) {
        return LeaseName.of(lease.value().substring(prefix.length()));
    }
}
