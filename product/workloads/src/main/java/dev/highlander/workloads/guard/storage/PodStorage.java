package dev.highlander.workloads.guard.storage;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.util.List;
import java.util.stream.Collectors;

/** The classified volumes of one pod. The worst of them decides what happens to the pod, because no volume's fence covers another. */
public record PodStorage(List<ClassifiedVolume> volumes) {
    public static final PodStorage NONE = new PodStorage(List.of());

    public List<ClassifiedVolume> unfenced() {
        return volumes.stream().filter(ClassifiedVolume::isUnfenced).toList();
    }

    public boolean isUnfenced() {
        return !unfenced().isEmpty();
    }

    /** Names each unfenced volume, with the reason. */
    public String describeUnfenced() {
        return unfenced().stream().map(ClassifiedVolume::describe).collect(Collectors.joining(" and "));
    }

    /** The PersistentVolumes, whose node affinities limit where the pod can run. */
    public List<PersistentVolume> persistentVolumes() {
        return volumes.stream().flatMap(each -> each.volume().bound().stream()).toList();
    }
}
