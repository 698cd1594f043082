package dev.highlander.workloads.base.runs;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.stream.Stream;

/** An immutable list of pods with an index by owner, so that looking at each Job's pods takes linear time in all. */
public final class IndexedPods extends AbstractList<Pod> implements RandomAccess {
    private final List<Pod> pods;
    private final Map<String, List<Pod>> byOwner = new HashMap<>();

    private IndexedPods(List<Pod> pods) {
        this.pods = List.copyOf(pods);
        for (Pod pod : pods) {
            for (OwnerReference owner : pod.getMetadata().getOwnerReferences()) {
                byOwner.computeIfAbsent(owner.getUid(), _ -> new ArrayList<>(1)).add(pod);
            }
        }
    }

    /** Indexes the list, unless it is indexed already. */
    public static IndexedPods of(List<Pod> pods) {
        return pods instanceof IndexedPods indexed ? indexed : new IndexedPods(pods);
    }

    public Stream<Pod> ownedBy(HasMetadata owner) {
        return byOwner.getOrDefault(owner.getMetadata().getUid(), List.of()).stream();
    }

    @Override
    public Pod get(int index) {
        return pods.get(index);
    }

    @Override
    public int size() {
        return pods.size();
    }
}
