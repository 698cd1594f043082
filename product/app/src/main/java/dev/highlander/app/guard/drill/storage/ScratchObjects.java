package dev.highlander.app.guard.drill.storage;

import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates and observes the objects of a drill, and deletes exactly those. */
final class ScratchObjects {
    private final KubernetesClient client;
    private final List<HasMetadata> created = new ArrayList<>();
    private Optional<PersistentVolume> volume = Optional.empty();

    ScratchObjects(KubernetesClient client) {
        this.client = client;
    }

    <T extends HasMetadata> T create(T object) {
        created.add(object); // first, as a request that times out may have succeeded
        return client.resource(object).create();
    }

    /** Whether a pod's container runs. Aborts the drill if it never will again. */
    boolean isRunning(Pod pod) {
        Pod current = client.resource(pod).get();
        if (current == null) {
            throw new DrillAborted("pod " + pod.getMetadata().getName() + " was deleted");
        }
        PodFacts facts = new PodFacts(current);
        if (facts.finished()) {
            throw new DrillAborted("pod " + pod.getMetadata().getName() + " has ended: " + facts.lastError());
        }
        return facts.running();
    }

    String log(Pod pod) {
        return Objects.requireNonNullElse(client.raw("/api/v1/namespaces/" + pod.getMetadata().getNamespace() + "/pods/"
                + pod.getMetadata().getName() + "/log?container=" + Manifests.CONTAINER), "");
    }

    /** The messages of the objects' Warning events. */
    String warnings(HasMetadata... objects) {
        return Stream.of(objects)
                .flatMap(object -> client.v1().events().inNamespace(object.getMetadata().getNamespace())
                        .withField("involvedObject.name", object.getMetadata().getName()).withField("type", "Warning")
                        .list()
                        .getItems().stream())
                .map(Event::getMessage).distinct().collect(Collectors.joining("; "));
    }

    /** The claim's volume, once it has been bound. */
    Optional<PersistentVolume> volume() {
        for (HasMetadata object : created) {
            if (volume.isEmpty() && object instanceof PersistentVolumeClaim claim) {
                PersistentVolumeClaim current = client.resource(claim).get();
                if (current != null && current.getSpec().getVolumeName() != null) {
                    volume = Optional
                            .ofNullable(client.persistentVolumes().withName(current.getSpec().getVolumeName()).get());
                }
            }
        }
        return volume;
    }

    /** Requests every deletion, and returns the volume if its class retains it. Kubernetes finishes them, on a node that is cut off after its return. */
    Optional<PersistentVolume> deleteAll() {
        Optional<PersistentVolume> retained = volume()
                .filter(found -> !"Delete".equals(found.getSpec().getPersistentVolumeReclaimPolicy()));
        created.reversed().forEach(object -> client.resource(object).delete());
        return retained;
    }
}
