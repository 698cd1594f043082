package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.internal.Copies;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes suspensions follow the entries of the config file. An order suspends workloads; a {@link Suspension} ties them to
 * their entry. Pure, apart from the two maps that it changes.
 *
 * <ol>
 * <li>Once all copies of an entry are suspended, so is each new one, until none of them is suspended any more.
 * <li>The suspension of an entry that has left the file is kept for 24 hours.
 * <li>It passes to an entry that appears with the same namespace and name, or else with the same program.
 * </ol>
 *
 * <p>Applying the rules twice changes nothing. So every controller applies them to what it reads, and nothing starts
 * before the leader has stored their result.
 */
final class SuspensionRules {
    private static final Duration KEPT = Duration.ofHours(24);

    private final Map<WorkloadKey, String> suspended;
    private final Map<WorkloadKey, Suspension> suspensions;
    private final File file;
    private final Instant now;
    private final Set<WorkloadKey> declared = new HashSet<>();

    /**
     * The config file in force.
     *
     * @param complete whether an entry that it lacks has been removed
     * @param since when a workload got its present spec
     */
    record File(Map<WorkloadKey, FileEntry> entries, boolean complete, Function<WorkloadKey, Instant> since) {}

    /**
     * @param suspended the workloads that an order has suspended, each with the order's author
     * @param suspensions by the key of their entry
     */
    SuspensionRules(Map<WorkloadKey, String> suspended, Map<WorkloadKey, Suspension> suspensions, File file,
            Instant now) {
        this.suspended = suspended;
        this.suspensions = suspensions;
        this.file = file;
        this.now = now;
        file.entries.values().forEach(entry -> declared.addAll(entry.workloads()));
    }

    /** Brings both maps up to date with the file. */
    void apply() {
        for (Map.Entry<WorkloadKey, Suspension> stored : new TreeMap<>(suspensions).entrySet()) {
            FileEntry entry = file.entries.get(stored.getKey());
            if (entry != null) {
                follow(entry, stored.getValue());
            }
        }
        for (Map.Entry<WorkloadKey, Suspension> stored : new TreeMap<>(suspensions).entrySet()) {
            if (!file.entries.containsKey(stored.getKey())) {
                keepOrPass(stored.getKey(), stored.getValue());
            }
        }
        file.entries.values().forEach(this::record);
        if (file.complete) {
            List.copyOf(suspended.keySet()).forEach(this::adoptIfUnrecorded);
        }
    }

    /** Resumes a workload. With the last one of its entry, the copies that are gone are resumed too. */
    void resume(WorkloadKey workload) {
        suspended.remove(workload);
        for (FileEntry entry : file.entries.values()) {
            if (entry.workloads().contains(workload) && countSuspended(entry) == 0) {
                end(entry.key());
            }
        }
    }

    /** For an entry that is in the file, or is back. */
    private void follow(FileEntry entry, Suspension suspension) {
        FileEntry before = new FileEntry(entry.key(), suspension.copies(), suspension.program());
        if (hasExpiredFor(entry, suspension)) {
            entry.workloads().forEach(suspended::remove);
            end(entry.key());
            return;
        }
        if (suspension.whole() && countSuspended(before) == 0) {
            end(entry.key()); // by a controller of 0.10.0, or by hand
            return;
        }
        if (suspension.whole()) {
            String author = authorOf(before);
            for (WorkloadKey workload : entry.workloads()) {
                if (!before.workloads().contains(workload)) {
                    suspended.putIfAbsent(workload, author);
                }
            }
        }
        if (!suspension.leftAt().isEmpty()) {
            noteKept(entry, suspension.whole(), "");
        }
    }

    /** For an entry that is not in the file. */
    private void keepOrPass(WorkloadKey key, Suspension suspension) {
        List<FileEntry> heirs = findHeirs(key, suspension);
        FileEntry before = new FileEntry(key, suspension.copies(), suspension.program());
        for (FileEntry heir : heirs) {
            for (int number : heir.numbers()) {
                if (suspension.whole() || suspended.containsKey(FileEntry.copy(key, number))) {
                    suspended.putIfAbsent(FileEntry.copy(heir.key(), number), authorOf(before));
                }
            }
            noteKept(heir, suspension.whole(), key.toString());
        }
        if (!heirs.isEmpty() || (file.complete && hasExpired(suspension, now))) {
            end(key);
        } else if (file.complete && suspension.leftAt().isEmpty()) {
            suspensions.put(key, suspension.withLeftAt(now.toString()));
        }
    }

    private List<FileEntry> findHeirs(WorkloadKey key, Suspension suspension) {
        List<FileEntry> byName = new ArrayList<>();
        List<FileEntry> byProgram = new ArrayList<>();
        for (FileEntry entry : file.entries.values()) {
            boolean matches = entry.hasNameOf(key) || entry.program().equals(suspension.program());
            if (matches && !suspension.twins().contains(entry.key().toString()) && !hasExpiredFor(entry, suspension)) {
                (entry.hasNameOf(key) ? byName : byProgram).add(entry);
            }
        }
        return byName.isEmpty() ? byProgram : byName;
    }

    private void noteKept(FileEntry entry, boolean whole, String from) {
        suspensions.put(entry.key(),
                new Suspension(entry.program(), entry.copies(), whole, List.of(), "", now.toString(), from));
    }

    /** Stores what an entry is now, if anything of it is suspended. */
    private void record(FileEntry entry) {
        Suspension old = suspensions.get(entry.key());
        int count = countSuspended(entry);
        if (count == 0 && (old == null || goneWorkloads(entry.key()).stream().noneMatch(suspended::containsKey))) {
            suspensions.remove(entry.key());
            return;
        }
        boolean whole = count == entry.numbers().size() || (count > 0 && old != null && old.whole());
        List<String> twins = new ArrayList<>();
        for (FileEntry other : file.entries.values()) {
            if (!other.equals(entry) && (other.hasNameOf(entry.key()) || other.program().equals(entry.program()))) {
                twins.add(other.key().toString());
            }
        }
        suspensions.put(entry.key(), new Suspension(entry.program(), entry.copies(), whole, twins, "",
                old == null ? "" : old.keptAt(), old == null ? "" : old.from()));
    }

    /** Version 0.10.0 kept the suspension of a removed workload for ever, and did not record its entry. */
    private void adoptIfUnrecorded(WorkloadKey workload) {
        WorkloadKey entry = entryOfCopy(workload);
        if (declared.contains(workload) || suspensions.containsKey(workload)
                || (entry != null && suspensions.containsKey(entry))) {
            return;
        }
        if (file.entries.containsKey(workload) || (entry != null && file.entries.containsKey(entry))) {
            suspended.remove(workload); // Its entry has been resumed since.
        } else {
            suspensions.put(workload, new Suspension("", 0, true, List.of(), now.toString(), "", ""));
        }
    }

    private static @Nullable WorkloadKey entryOfCopy(WorkloadKey key) {
        String name = key.name().replaceFirst("-[0-9]+$", "");
        return key.kind() != WorkloadKind.PROCESS || name.equals(key.name())
                ? null
                : new WorkloadKey(key.kind(), key.namespace(), name);
    }

    /** The workloads that are declared keep their own suspensions. */
    private void end(WorkloadKey entry) {
        suspensions.remove(entry);
        goneWorkloads(entry).forEach(suspended::remove);
    }

    /** The keys that an entry's workloads may have had, and that nothing else has. */
    private List<WorkloadKey> goneWorkloads(WorkloadKey entry) {
        List<WorkloadKey> keys = new ArrayList<>();
        int most = entry.kind() == WorkloadKind.PROCESS ? Copies.MAX : 0;
        for (int number = 0; number <= most; number++) {
            WorkloadKey key = FileEntry.copy(entry, number);
            if (!declared.contains(key) && (number == 0 || !suspensions.containsKey(key))) {
                keys.add(key);
            }
        }
        return keys;
    }

    private int countSuspended(FileEntry entry) {
        return (int) entry.workloads().stream().filter(suspended::containsKey).count();
    }

    private String authorOf(FileEntry entry) {
        for (WorkloadKey workload : entry.workloads()) {
            String author = suspended.get(workload);
            if (author != null) {
                return author;
            }
        }
        return "";
    }

    /** It counts when the entry appeared, and not when a leader got to it. */
    private boolean hasExpiredFor(FileEntry entry, Suspension suspension) {
        return hasExpired(suspension, file.since.apply(entry.workloads().getFirst()));
    }

    private static boolean hasExpired(Suspension suspension, Instant time) {
        Instant left = Timestamps.parse(suspension.leftAt()).orElse(null);
        return left != null && time.isAfter(left.plus(KEPT));
    }
}
