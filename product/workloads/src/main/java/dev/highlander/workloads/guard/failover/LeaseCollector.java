package dev.highlander.workloads.guard.failover;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.PagedList;
import dev.highlander.workloads.base.api.WorkloadSettings;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Once an hour, deletes the Leases of removed workloads and of servers' earlier boots, together with their markers. A deletion loses nothing that a later holder needs:
 *
 * <ol>
 * <li>No wait: the Lease is free, and is not reserved, paused or restored from a backup. A marker whose Lease is missing stands for a wait, and stays.
 * <li>No epoch: a new Lease counts on from the Unix time, which is a day past this one's epoch.
 * <li>No completed run: that belongs to a Job or to a workload's record, and {@link LeaseUsers} finds neither. The Leases of {@code highlander lock}
 * have no object that could be looked for, and stay.
 * <li>No concurrent change: the Lease is deleted at the version that it had before its users were read.
 * </ol>
 */
public final class LeaseCollector implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaseCollector.class);
    private static final Duration INTERVAL = Duration.ofHours(1);
    private static final Duration MIN_AGE = Duration.ofDays(1);
    private static final Pattern WORKLOAD_LEASE = Pattern
            .compile("guard\\.(process|cronjob|service|persistent|deployment|statefulset)\\..+");

    private final KubernetesClient client;
    private final ApiReader reader;
    private final ApiWriter writer;
    private final WorkloadSettings settings;
    private final Supplier<Stream<WorkloadKey>> workloads;
    private final InstantSource clock;
    private final TimeSource time;
    private final Thread thread = Thread.ofVirtual().name("lease-collector").unstarted(this::run);
    private volatile boolean closed;

    /**
     * Does nothing before {@link #start}.
     *
     * @param workloads the tenant's; their namespaces are searched besides the controller's own
     */
    public LeaseCollector(KubernetesClient client, Authority authority, WorkloadSettings settings,
            Supplier<Stream<WorkloadKey>> workloads, InstantSource clock, TimeSource time) {
        this.client = client;
        this.reader = new ApiReader(client);
        this.writer = new ApiWriter(client, authority, settings);
        this.settings = settings;
        this.workloads = workloads;
        this.clock = clock;
        this.time = time;
    }

    /** A shard collects nothing, because it may write only for the workloads that are assigned to it. */
    public void start() {
        if (writer.ownsTenant()) {
            thread.start();
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void run() {
        while (!closed) {
            CountDownLatch due = new CountDownLatch(1);
            TimeSource.Cancellable timer = time.after(INTERVAL, due::countDown);
            try {
                due.await();
                collect();
            } catch (InterruptedException _) {
                timer.cancel();
                return;
            } catch (RuntimeException e) {
                logFailure("*", e);
            }
        }
    }

    /** One round. A failure in one namespace does not affect the others. */
    void collect() {
        for (String namespace : namespaces()) {
            try {
                collectIn(namespace);
            } catch (KubernetesClientException e) {
                logFailure(namespace, e);
            }
        }
    }

    private Set<String> namespaces() {
        Set<String> namespaces = new TreeSet<>(Set.of(settings.namespace()));
        if (settings.everyNamespace()) {
            PagedList.forEach(client.resources(Lease.class).inAnyNamespace().withLabel(LeaseRecord.LABEL, "true"),
                    lease -> namespaces.add(lease.getMetadata().getNamespace()));
        } else {
            workloads.get().forEach(key -> namespaces.add(key.namespace()));
        }
        return namespaces;
    }

    private void collectIn(String namespace) {
        List<Lease> candidates = PagedList.filter(
                client.resources(Lease.class).inNamespace(namespace).withLabel(LeaseRecord.LABEL, "true"),
                lease -> (WORKLOAD_LEASE.matcher(lease.getMetadata().getName()).matches()
                        || ServerEpoch.nameIn(namespace + "/" + lease.getMetadata().getName()).isPresent())
                        && isIdle(parse(lease)));
        if (candidates.isEmpty()) {
            return;
        }
        LeaseUsers users = LeaseUsers.read(client, namespace);
        workloads.get().filter(key -> key.namespace().equals(namespace)).forEach(users::addWorkload);
        for (Lease lease : candidates) {
            if (!users.uses(lease.getMetadata().getName())) {
                delete(lease);
            }
        }
    }

    private boolean isIdle(LeaseRecord record) {
        Instant cutoff = clock.instant().minus(MIN_AGE);
        return record.isFree() && !record.isRestored() && record.get(Field.PAUSED).isEmpty()
                && record.epoch() < cutoff.getEpochSecond()
                && Stream.of(Field.RENEWED, Field.LOST_AT, Field.RESERVED_UNTIL)
                        .allMatch(field -> record.time(field).isBefore(cutoff));
    }

    /** The marker goes first: left alone, it would make the next holder wait for the outage tolerance. */
    private void delete(Lease lease) {
        String namespace = lease.getMetadata().getNamespace();
        String name = lease.getMetadata().getName();
        Optional<Lease> marker = reader.get(Lease.class, namespace, PodLayout.markerName(name));
        Optional<LeaseRecord> current = reader.lease(namespace, name);
        if (current.isEmpty() || !current.get().version().equals(lease.getMetadata().getResourceVersion())) {
            return;
        }
        marker.ifPresent(writer::delete);
        try {
            writer.delete(lease);
        } catch (KubernetesClientException e) {
            // A pod may have taken the Lease just now, and rely on the marker that it found.
            if (marker.isPresent()) {
                boolean _ = writer.writeLease(namespace, PodLayout.markerName(name),
                        new LeaseRecord("", Map.of()).lasting(parse(marker.get()).duration()));
            }
            throw e;
        }
        log.info("deleted the Lease of a removed workload or an earlier boot lease={}/{} epoch={}", namespace, name,
                current.get().epoch());
    }

    private LeaseRecord parse(Lease lease) {
        try {
            return LeaseRecord.parse(client.getKubernetesSerialization().asJson(lease));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the Lease " + lease.getMetadata().getName(), e);
        }
    }

    private void logFailure(String namespace, RuntimeException e) {
        if (closed || e instanceof OwnershipLostException) {
            log.debug("the term ended while old Leases were deleted error=\"{}\"", e.getMessage());
        } else {
            log.warn("cannot delete old Leases, and tries again in an hour namespace={} error=\"{}\"", namespace,
                    ApiErrors.message(e));
        }
    }
}
