package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.internal.Copies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The copies of one entry of the config file. Thread-safe. */
public final class CopySet {
    private final List<Workload> copies;
    private volatile @Nullable String digest;

    private CopySet(List<Workload> copies) {
        this.copies = List.copyOf(copies);
    }

    /** By the key of each copy among these workloads, its set. */
    static Map<WorkloadKey, CopySet> of(List<Workload> workloads) {
        Map<WorkloadKey, List<Workload>> byEntry = new HashMap<>();
        for (Workload workload : workloads) {
            if (workload.key().kind() == WorkloadKind.PROCESS && Copies.entryOf(workload).isPresent()) {
                byEntry.computeIfAbsent(FileEntry.keyOf(workload), _ -> new ArrayList<>()).add(workload);
            }
        }
        Map<WorkloadKey, CopySet> sets = new HashMap<>();
        for (List<Workload> copies : byEntry.values()) {
            copies.sort(
                    Comparator.comparingInt((Workload copy) -> copy.key().name().length())
                            .thenComparing(Workload::key));
            CopySet set = new CopySet(copies);
            copies.forEach(copy -> sets.put(copy.key(), set));
        }
        return sets;
    }

    /** In the order of their numbers, and without the {@link Overrides}. */
    public List<Workload> copies() {
        return copies;
    }

    public Optional<String> maxUnavailable() {
        return ((ProcessSpec) copies.getFirst().spec().orElseThrow()).maxUnavailable();
    }

    /** Of their spec. It depends neither on their number, nor on orders or the controller's settings. */
    public String digest() {
        String known = digest;
        if (known == null) {
            known = ProcessWork.digestOf(copies.getFirst());
            digest = known;
        }
        return known;
    }
}
