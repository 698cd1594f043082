package dev.highlander.workloads.clusters;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries completions and schedule positions between clusters through the lease store, the only thing that they share. Each workload with a record has a
 * lease: the holder's name is the record, and its token begins with the uid of the cluster that wrote it.
 *
 * <p>Not thread-safe. Every method waits for the store, and throws if it does not answer.
 */
public final class SharedRunRecords {
    private static final Duration RETENTION = Duration.ofDays(365);
    private static final int BATCH = 200;

    private final ActiveCluster.Member member;
    private final LeaseStore store;
    private final Supplier<String> tokens;
    /** By workload, its lease as it was last read or written. */
    private final Map<String, Lease> known = new HashMap<>();

    /**
     * Reads and writes for one controller.
     *
     * @param tokens gives up to eight letters and digits, other ones each time
     */
    public SharedRunRecords(ActiveCluster.Member member, LeaseStore store, Supplier<String> tokens) {
        this.member = member;
        this.store = store;
        this.tokens = tokens;
    }

    /** Forgets what was read before, and returns the records of these workloads that another cluster wrote. */
    public Map<String, String> load(Collection<String> workloads) {
        known.clear();
        read(workloads.stream());
        Map<String, String> foreign = new HashMap<>();
        known.forEach((workload, lease) -> {
            HolderId holder = lease.holder();
            if (holder != null && !member.isHere(holder)) {
                foreign.put(workload, holder.name().replace('_', ' '));
            }
        });
        return foreign;
    }

    /**
     * Stores the records that have changed, and removes those that this cluster no longer has.
     *
     * @param workloads the workloads that may have a record; the leases of others are left alone unless they were seen before
     */
    public void publish(Collection<String> workloads, Map<String, String> records) {
        read(Stream.concat(workloads.stream(), records.keySet().stream()));
        List<String> stale = known.keySet().stream()
                .filter(workload -> !Objects.equals(stored(workload), encode(records.get(workload)))).toList();
        for (List<String> batch : stale.stream().gather(Gatherers.windowFixed(BATCH / 2)).toList()) {
            List<LeaseRequest> steps = new ArrayList<>();
            for (String workload : batch) {
                // Read again next time, whatever becomes of the write.
                steps.addAll(ClusterAffinity.release(Objects.requireNonNull(known.remove(workload))));
                String record = encode(records.get(workload));
                if (record != null) {
                    steps.add(new LeaseRequest.Acquire(lease(workload),
                            HolderId.of(record, member.cluster().uid() + "." + tokens.get()), RETENTION));
                }
            }
            store.submit(steps).toCompletableFuture().join();
        }
    }

    private void read(Stream<String> workloads) {
        for (List<String> batch : workloads.distinct().filter(workload -> !known.containsKey(workload))
                .gather(Gatherers.windowFixed(BATCH)).toList()) {
            List<LeaseAnswer> answers = store
                    .submit(batch.stream().<LeaseRequest>map(workload -> new LeaseRequest.Read(lease(workload)))
                            .toList())
                    .toCompletableFuture().join();
            for (int i = 0; i < batch.size(); i++) {
                known.put(batch.get(i), ActiveCluster.lease(answers.get(i)));
            }
        }
    }

    private @Nullable String stored(String workload) {
        HolderId holder = Objects.requireNonNull(known.get(workload)).holder();
        return holder == null ? null : holder.name();
    }

    private static @Nullable String encode(@Nullable String record) {
        return record == null ? null : record.replace(' ', '_');
    }

    private LeaseName lease(String workload) {
        return LeaseName.of(ActiveCluster.right(member.tenant()) + ":run:"
                + UUID.nameUUIDFromBytes(workload.getBytes(StandardCharsets.UTF_8)));
    }
}
