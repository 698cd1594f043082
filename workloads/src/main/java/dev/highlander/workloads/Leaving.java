package dev.highlander.workloads;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.render.PodLikeness;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Workloads that nobody wants any more and that may still be there, and who waits for them to go.
 *
 * <p>What moves to another namespace or gets another name is one of these and a new workload at once, and must not run as both. A namespace
 * is told by the name that stayed; a name, by what runs: a new workload that runs the same as one that leaves waits for it. Two that have
 * nothing to do with each other lose a moment by that. Thread-safe.
 */
final class Leaving {
    private final WorkloadView view;
    private final Wishes wishes;
    private final Set<WorkloadKey> keys = ConcurrentHashMap.newKeySet();
    /** From one that leaves to those who wait for it. */
    private final ConcurrentHashMap<WorkloadKey, Set<WorkloadKey>> waiting = new ConcurrentHashMap<>();
    /** Guarded by this. */
    private boolean behind;

    Leaving(WorkloadView view, Wishes wishes) {
        this.view = view;
        this.wishes = wishes;
    }

    /** Nobody has taken note for a while. That is made up for when a new workload first asks: those that run need not wait for it. */
    synchronized void missedSome() {
        behind = true;
    }

    private synchronized void catchUp() {
        if (behind) {
            view.present().forEach(this::note);
            behind = false;
        }
    }

    /** Takes note of keys that something has happened to. */
    void note(Collection<WorkloadKey> concerned) {
        concerned.forEach(this::note);
    }

    /** Takes note of a key that something has happened to. */
    void note(WorkloadKey key) {
        if (wishes.mentions(key)) {
            keys.remove(key);
        } else {
            keys.add(key);
        }
    }

    /** There is nothing of it any more. */
    void gone(WorkloadKey key) {
        keys.remove(key);
        waiting.remove(key);
    }

    /** Those who wait for a workload to go. */
    Set<WorkloadKey> waitingFor(WorkloadKey key) {
        return waiting.isEmpty() ? Set.of() : waiting.getOrDefault(key, Set.of());
    }

    /**
     * What a new workload has yet to leave, for people: a namespace, or its old name. Empty if it may begin.
     *
     * @param wanted its main object
     */
    String before(WorkloadKey key, HasMetadata wanted) {
        Optional<WorkloadKey> moved = view.elsewhere(key)
                .filter(other -> wishes.of(other) instanceof Wish.Nothing).findFirst();
        if (moved.isPresent()) {
            await(moved.get(), key);
            return "namespace " + moved.get().namespace();
        }
        Optional<WorkloadKey> renamed = former(key, wanted);
        renamed.ifPresent(other -> await(other, key));
        return renamed.map(other -> "its old name " + other.namespace() + "/" + other.name()).orElse("");
    }

    private Optional<WorkloadKey> former(WorkloadKey key, HasMetadata wanted) {
        catchUp();
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        Optional<PodLikeness> runs = PodLikeness.ofMain(wanted);
        return keys.stream().filter(other -> other.kind() == key.kind() && !other.equals(key))
                .filter(other -> main(other).anyMatch(there -> PodLikeness.ofMain(there).equals(runs)))
                .filter(other -> wishes.of(other) instanceof Wish.Nothing)
                .findFirst();
    }

    private Stream<HasMetadata> main(WorkloadKey key) {
        return view.mainOf(key).filter(there -> view.saysOurs(there));
    }

    private void await(WorkloadKey whom, WorkloadKey who) {
        waiting.computeIfAbsent(whom, _ -> ConcurrentHashMap.newKeySet()).add(who);
    }

    /** Forgets everything. */
    synchronized void clear() {
        behind = false;
        keys.clear();
        waiting.clear();
    }
}
