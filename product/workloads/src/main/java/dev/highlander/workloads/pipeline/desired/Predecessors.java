package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.internal.Copies;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a workload wait for what may be the same program under another identity. An edit can rename a workload, move it, change its kind or swap two
 * names, and can change what it runs at the same time. A workload's predecessors are:
 *
 * <ol>
 * <li>if an edit of the file added it, the workers that the same edit removed, and for a job also the jobs. A copy that goes because its entry has
 * fewer, and for a worker a job, count only with the same name or {@linkplain SameProgram program};
 * <li>a removed workload of the same name, or one that runs the same program;
 * <li>an entry of the file that still runs this program and is changing to another.
 * </ol>
 *
 * <p>A predecessor is released by its own reconciliation, not by the cache, which may not show its newest pod yet. Thread-safe.
 */
public final class Predecessors {
    private static final long FIRST_EDIT = 1;

    private final InformerCache cache;
    private final DesiredStates desiredStates;
    private final RenderCache renderings;
    /** Removed workloads whose objects may still exist. */
    private final Set<WorkloadKey> leaving = ConcurrentHashMap.newKeySet();

    // Guarded by this.
    private final Map<WorkloadKey, Long> removedBy = new HashMap<>();
    private final Map<WorkloadKey, Edits> addedBy = new HashMap<>();
    /** By program, the entries that may still run it although they are to run another. */
    private final Map<String, Set<WorkloadKey>> changingFrom = new HashMap<>();
    private final Map<WorkloadKey, Set<String>> formerPrograms = new HashMap<>();
    private long edit;
    private boolean scanDue;

    /** More than one if an entry was renamed again before it had started. */
    private record Edits(long first, long last) {}

    public Predecessors(InformerCache cache, DesiredStates desiredStates, RenderCache renderings) {
        this.cache = cache;
        this.desiredStates = desiredStates;
        this.renderings = renderings;
    }

    /** Applies an edit of the file. Returns every key that may be concerned. */
    public synchronized Set<WorkloadKey> configure(List<Workload> workloads) {
        edit++;
        addedBy.keySet().removeIf(key -> cache.mainObjectsOf(key).findAny().isPresent());
        Map<WorkloadKey, String> before = new HashMap<>();
        desiredStates.configuredKeys().forEach(key -> before.put(key, program(key)));
        Set<WorkloadKey> concerned = desiredStates.configure(workloads);
        // A server that starts has only a part of the workloads at first, so the saved ones belong to its first edit.
        long first = desiredStates.prunesFileWorkloads() ? edit : FIRST_EDIT;
        for (Map.Entry<WorkloadKey, String> old : before.entrySet()) {
            WorkloadKey key = old.getKey();
            if (!desiredStates.configuredKeys().contains(key)) {
                removedBy.put(key, edit);
                Edits unstarted = addedBy.remove(key);
                first = unstarted == null ? first : Math.min(first, unstarted.first);
            }
            noteProgram(key, old.getValue());
        }
        for (WorkloadKey key : concerned) {
            if (!before.containsKey(key)) {
                removedBy.remove(key);
                addedBy.put(key, new Edits(first, edit));
            }
            note(key);
        }
        return concerned;
    }

    /** Call after every change that concerns a key. */
    public void note(WorkloadKey key) {
        if (desiredStates.isDeclared(key)) {
            leaving.remove(key);
        } else {
            leaving.add(key);
        }
    }

    /**
     * Defers the scan of the cache to the first query, so that running workloads need not wait for it. Returns the keys to reconcile.
     */
    public synchronized Set<WorkloadKey> beginTerm() {
        scanDue = true;
        return Set.copyOf(leaving);
    }

    /** Takes note of what a workload's own reconciliation has found, unless the file was edited since that began: it may yet act on the old entry. */
    public synchronized void reconciled(WorkloadKey key, Optional<HasMetadata> main, long editAtStart) {
        if (editAtStart != edit) {
            return;
        }
        if (main.isPresent()) {
            addedBy.remove(key);
        }
        Set<String> former = formerPrograms.get(key);
        if (former != null) {
            Set<String> running = programsOf(key, main.stream()).collect(Collectors.toSet());
            List.copyOf(former).stream().filter(program -> !running.contains(program)).forEach(program -> {
                remove(formerPrograms, key, program);
                remove(changingFrom, program, key);
            });
        }
    }

    /** The workloads that nothing declares any more, and whose pods are still stopping. */
    public Stream<WorkloadKey> stopping() {
        return leaving.stream()
                .filter(key -> !desiredStates.configuredKeys().contains(key) && cache.resource(key).isEmpty())
                .filter(key -> cache.podsOf(key).stream()
                        .anyMatch(pod -> cache.hasOwnTenantLabel(pod) && pod.isMarkedForDeletion()
                                && !new PodFacts(pod).ended()))
                .filter(desiredStates::removed).sorted();
    }

    /** The number of the latest edit. */
    public synchronized long edit() {
        return edit;
    }

    public synchronized void gone(WorkloadKey key) {
        leaving.remove(key);
        removedBy.remove(key);
    }

    /**
     * What a workload has to wait for before it starts pods, for people; empty if nothing.
     *
     * @param exists whether its main object exists, so that only its program can be new
     */
    public String of(Workload workload, boolean exists) {
        return describe(workload.key(), find(workload, exists, _ -> true).orElse(null));
    }

    /** The same for a report. A standby reconciles nothing and so releases no predecessor, but its cache shows what is left of one. */
    public String inCache(Workload workload, boolean exists) {
        String program = renderings.of(workload).program();
        Predicate<WorkloadKey> remains = other -> programsOf(other, cache.mainObjectsOf(other))
                .anyMatch(runs -> !desiredStates.isDeclared(other) || runs.equals(program));
        return describe(workload.key(), find(workload, exists, remains).orElse(null));
    }

    private static String describe(WorkloadKey key, @Nullable WorkloadKey other) {
        if (other == null) {
            return "";
        }
        if (other.kind() == key.kind() && other.name().equals(key.name())) {
            return "namespace " + other.namespace();
        }
        return "what may be its old name, " + other.namespace() + "/" + other.name()
                + (other.kind() == key.kind() ? "" : " (a " + other.kind() + ")");
    }

    /** The first of a workload's predecessors that passes a filter. */
    public synchronized Optional<WorkloadKey> find(Workload workload, boolean exists, Predicate<WorkloadKey> filter) {
        scan();
        String program = renderings.of(workload).program();
        for (WorkloadKey other : changingFrom.getOrDefault(program, Set.of())) {
            if (!program(other).equals(program) && filter.test(other)) {
                return Optional.of(other);
            }
        }
        for (WorkloadKey other : leaving) {
            boolean sameName = !exists && other.name().equals(workload.key().name());
            boolean precedes = (!exists && mayBeRenamedFrom(workload, other))
                    || programsOf(other, cache.mainObjectsOf(other)).anyMatch(runs -> sameName || runs.equals(program));
            if (precedes && desiredStates.of(other) instanceof DesiredState.Absent && filter.test(other)) {
                return Optional.of(other);
            }
        }
        return Optional.empty();
    }

    /** A run or a copy's last task may take hours, so not everything that the same edit has added waits for it. */
    private boolean mayBeRenamedFrom(Workload added, WorkloadKey removed) {
        if (!removedWith(added.key(), removed)) {
            return false;
        }
        boolean needsSameProgram = removed.kind() == WorkloadKind.CRON_JOB
                ? added.key().kind() != WorkloadKind.CRON_JOB
                : isSurplusCopy(removed);
        if (!needsSameProgram || removed.name().equals(added.key().name())) {
            return true;
        }
        HasMetadata plain = renderings.of(added).plain().getFirst().object();
        return Stream.concat(cache.mainObjectsOf(removed), cache.podsOf(removed).stream())
                .anyMatch(object -> SameProgram.runs(object, plain));
    }

    /** Whether a process goes because its entry has fewer copies. Its label tells, because any may be called {@code worker-2}. */
    private boolean isSurplusCopy(WorkloadKey key) {
        int dash = key.name().lastIndexOf('-');
        if (key.kind() != WorkloadKind.PROCESS || dash < 0) {
            return false;
        }
        String entry = key.name().substring(0, dash);
        Optional<Workload> first = desiredStates
                .entry(new WorkloadKey(key.kind(), key.namespace(), Copies.name(entry, 1)));
        return first.flatMap(Copies::entryOf).equals(Optional.of(entry))
                && cache.podsOf(key).stream().allMatch(pod -> new PodFacts(pod).label(Copies.LABEL).equals(entry));
    }

    private boolean removedWith(WorkloadKey added, WorkloadKey removed) {
        Edits edits = addedBy.get(added);
        Long removal = removedBy.get(removed);
        return edits != null && removal != null && edits.first <= removal && removal <= edits.last;
    }

    /** Finds what edits before this controller's start have left behind. */
    private void scan() {
        if (!scanDue) {
            return;
        }
        scanDue = false;
        cache.present().distinct().forEach(key -> {
            note(key);
            if (desiredStates.configuredKeys().contains(key)) {
                programsOf(key, cache.mainObjectsOf(key)).forEach(program -> noteProgram(key, program));
            } else if (leaving.contains(key)
                    && cache.mainObjectsOf(key).allMatch(main -> new MarkedObject(main).fromFile())) {
                removedBy.putIfAbsent(key, FIRST_EDIT);
            }
        });
    }

    private void noteProgram(WorkloadKey key, String former) {
        if (!former.isEmpty() && !(desiredStates.declared(key) instanceof DesiredState.Invalid)
                && !former.equals(program(key))) {
            changingFrom.computeIfAbsent(former, _ -> new HashSet<>()).add(key);
            formerPrograms.computeIfAbsent(key, _ -> new HashSet<>()).add(former);
        }
    }

    private String program(WorkloadKey key) {
        return desiredStates.of(key) instanceof DesiredState.Present(Workload workload)
                ? renderings.of(workload).program()
                : "";
    }

    private Stream<String> programsOf(WorkloadKey key, Stream<HasMetadata> main) {
        return Stream.concat(main, cache.podsOf(key).stream().filter(pod -> !new PodFacts(pod).ended()))
                .filter(cache::hasOwnTenantLabel).map(PodTemplates::program);
    }

    private static <K, V> void remove(Map<K, Set<V>> map, K key, V value) {
        map.computeIfPresent(key, (_, values) -> {
            values.remove(value);
            return values.isEmpty() ? null : values;
        });
    }
}
