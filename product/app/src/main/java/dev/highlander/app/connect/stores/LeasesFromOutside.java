package dev.highlander.app.connect.stores;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.raft.RaftAdmin;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Access to the controllers' Raft leases from a process that is no member. Closing it closes its client. */
record LeasesFromOutside(RaftAdmin admin, LeaseStore leases) implements LeaseStore {
    LeasesFromOutside(RaftAdmin admin) {
        this(admin, admin.leases());
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        return leases.submit(batch);
    }

    @Override
    public Subscription changes(Collection<LeaseName> names, Consumer<LeaseName> listener) {
        return leases.changes(names, listener);
    }

    @Override
    public void close() {
        leases.close();
        admin.close();
    }
}
