package dev.highlander.workloads;

import dev.highlander.resources.WorkloadKey;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * What the API server has answered to our writes, until the view shows it: who decides again in between decides on what is, and writes nothing
 * twice. Thread-safe.
 */
final class PendingWrites {
    private final WorkloadView view;
    private final ConcurrentHashMap<WorkloadKey, Map<String, Write>> unseen = new ConcurrentHashMap<>();

    /**
     * An object after a write.
     *
     * @param gone whether the write has removed it
     */
    private record Write(HasMetadata object, boolean gone) {}

    PendingWrites(WorkloadView view) {
        this.view = view;
    }

    /** An object is like this now. */
    void is(WorkloadKey key, HasMetadata object) {
        of(key).put(name(object), new Write(object, false));
    }

    /** An object is not there any more. */
    void gone(WorkloadKey key, HasMetadata object) {
        of(key).put(name(object), new Write(object, true));
    }

    /**
     * A workload's objects, with what the view does not show yet.
     *
     * @param look looks at the view
     */
    <T extends HasMetadata> List<T> newest(WorkloadKey key, Class<T> type, Supplier<List<T>> look) {
        Map<String, Write> pending = unseen.get(key);
        if (pending == null) {
            return look.get();
        }
        // In this order: what the view has come to before is in what it shows after.
        pending.values().removeIf(answer -> !answer.gone && view.hasSeen(answer.object));
        List<T> newest = new ArrayList<>(look.get());
        pending.values().removeIf(answer -> answer.gone && type.isInstance(answer.object) && view.hasSeen(answer.object)
                && newest.stream().noneMatch(object -> isSame(object, answer.object)));
        pending.values().stream().filter(answer -> type.isInstance(answer.object)).forEach(answer -> {
            newest.removeIf(object -> answer.gone
                    ? isSame(object, answer.object)
                    : name(object).equals(name(answer.object)));
            if (!answer.gone) {
                newest.add(type.cast(answer.object));
            }
        });
        return newest;
    }

    /** The workloads that were written for. */
    Set<WorkloadKey> keys() {
        return unseen.keySet();
    }

    void forget(WorkloadKey key) {
        unseen.remove(key);
    }

    private Map<String, Write> of(WorkloadKey key) {
        return unseen.computeIfAbsent(key, _ -> new ConcurrentHashMap<>());
    }

    private static boolean isSame(HasMetadata one, HasMetadata other) {
        return other.getMetadata().getUid().equals(one.getMetadata().getUid());
    }

    private static String name(HasMetadata object) {
        return object.getKind() + "/" + object.getMetadata().getName();
    }
}
