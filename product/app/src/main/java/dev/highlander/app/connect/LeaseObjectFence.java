package dev.highlander.app.connect;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies an epoch that another store has granted into the Lease against which the embedded API server checks a component's writes. */
final class LeaseObjectFence implements Fence {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseObjectFence.class);
    /** A Lease's epoch is this annotation plus {@code leaseTransitions} plus 1. */
    private static final String EPOCH_BASE = "highlander.plexobject.io/lease-epoch-base";
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(2);

    private final KubernetesClient client;
    private final TimeSource time;

    LeaseObjectFence(KubernetesClient client, TimeSource time) {
        this.client = client;
        this.time = time;
    }

    /** Fails on a conflicting write; the elector retries. */
    @Override
    public CompletionStage<Answer> raise(LeaseName lease, HolderId holder, Epoch epoch) {
        return CompletableFuture.supplyAsync(() -> raiseNow(lease, holder, epoch),
                Thread.ofVirtual().name("fence-" + lease)::start);
    }

    /**
     * Blocks while an ownership lasts, and ends it if the Lease gets a higher epoch, as it does from a replica that is elected by the Lease itself.
     * Otherwise the owner would keep its lock while all its writes are rejected.
     */
    void monitor(Ownership ownership) throws InterruptedException {
        while (true) {
            CountDownLatch due = new CountDownLatch(1);
            TimeSource.Cancellable timer = time.after(CHECK_PERIOD, due::countDown);
            try {
                due.await();
                Epoch highest = epochOf(read(ownership.lease()));
                if (highest.isAfter(ownership.epoch())) {
                    ownership.markFenced(highest);
                }
            } catch (KubernetesClientException e) {
                LOG.debug("cannot read the fence lease={} error=\"{}\"", ownership.lease(), e.getMessage());
            } finally {
                timer.cancel();
            }
        }
    }

    private Answer raiseNow(LeaseName lease, HolderId holder, Epoch epoch) {
        Lease current = read(lease);
        Epoch highest = epochOf(current);
        if (!epoch.isAfter(highest)) {
            return new Answer(epoch.equals(highest) && current != null && current.getSpec() != null
                    && holder.toString().equals(current.getSpec().getHolderIdentity()), highest);
        }
        Lease raised = (current == null ? new LeaseBuilder() : new LeaseBuilder(current)).editOrNewMetadata()
                .withNamespace(ElectedPart.NAMESPACE).withName(lease.value())
                .addToAnnotations(EPOCH_BASE, Long.toString(epoch.value() - 1)).endMetadata()
                .withNewSpec().withHolderIdentity(holder.toString()).withLeaseTransitions(0).endSpec().build();
        if (current == null) {
            client.resource(raised).create();
        } else {
            client.resource(raised).update();
        }
        return new Answer(true, epoch);
    }

    private @Nullable Lease read(LeaseName lease) {
        return client.leases().inNamespace(ElectedPart.NAMESPACE).withName(lease.value()).get();
    }

    private static Epoch epochOf(@Nullable Lease lease) {
        if (lease == null || lease.getSpec() == null) {
            return Epoch.NONE;
        }
        String base = lease.getMetadata().getAnnotations().getOrDefault(EPOCH_BASE, "");
        return new Epoch((base.matches("[0-9]{1,18}") ? Long.parseLong(base) : 0)
                + Objects.requireNonNullElse(lease.getSpec().getLeaseTransitions(), 0) + 1);
    }
}
