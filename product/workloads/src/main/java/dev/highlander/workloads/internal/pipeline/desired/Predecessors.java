package dev.highlander.workloads.internal.pipeline.desired;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.internal.pipeline.cache.InformerCache;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes a workload wait for what may be the same program under another identity. An edit can rename a workload, move it, change its kind or swap two
 * names, and can change what it runs at the same time. A workload's predecessors are:
 *
 * <ol>
 * <li>if an edit of the file added it, everything that the same edit removed;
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
        long first = edit;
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
    public synchronized String of(Workload workload, boolean exists) {
        scan();
        WorkloadKey key = workload.key();
        String program = renderings.of(workload).program();
        return changingFrom.getOrDefault(program, Set.of()).stream().filter(other -> !program(other).equals(program))
                .findFirst()
                .or(() -> leaving.stream().filter(other -> (!exists && removedWith(key, other))
                        || programsOf(other, cache.mainObjectsOf(other))
                                .anyMatch(runs -> runs.equals(program) || (!exists && other.name().equals(key.name()))))
                        .filter(other -> desiredStates.of(other) instanceof DesiredState.Absent).findFirst())
                .map(other -> other.kind() == key.kind() && other.name().equals(key.name())
                        ? "namespace " + other.namespace()
                        : "what may be its old name, " + other.namespace() + "/" + other.name()
                                + (other.kind() == key.kind() ? "" : " (a " + other.kind() + ")"))
                .orElse("");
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
