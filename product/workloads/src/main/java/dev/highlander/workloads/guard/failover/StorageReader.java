package dev.highlander.workloads.guard.failover;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.PodVolume.Detach;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and classifies the volumes of a pod, for the leader and the CLI. A claim that the account may not read is unfenced; other errors are thrown. */
public record StorageReader(ClusterReads reads, VolumeClassifier classifier) {
    public StorageReader(KubernetesClient client, VolumeClassifier classifier) {
        this(ClusterReads.of(new ApiReader(client)), classifier);
    }

    /** Makes no request for a pod that has neither a claim nor an unfenced volume. */
    public PodStorage read(Pod pod) {
        return read(pod, pod.getSpec().getNodeName());
    }

    /** The same by the VolumeAttachments of another node. A pod that still waits for its volumes has none on its own. */
    public PodStorage read(Pod pod, @Nullable String node) {
        List<PodVolume> volumes = PodVolume.of(pod.getSpec()).stream()
                .map(volume -> readAttachment(pod, node, readClaim(pod, volume))).toList();
        PodStorage storage = classifier.classify(volumes);
        if (!storage.isUnfenced()) {
            return storage;
        }
        Set<String> accepted = acceptedByOwners(pod);
        return classifier.classify(volumes.stream().map(volume -> volume.acceptedIfIn(accepted)).toList());
    }

    private PodVolume readClaim(Pod pod, PodVolume volume) {
        if (volume.claim().isEmpty()) {
            return volume;
        }
        return ApiErrors.ifAllowed(() -> reads.claim(pod.getMetadata().getNamespace(), volume.claim().get())
                .map(claim -> readVolume(claim, volume.acceptedByClaim(LateWrites.namedIn(claim))))
                .orElse(volume.unknownBecause("it does not exist")))
                .orElse(volume.unknownBecause("this account may not get persistentvolumeclaims"));
    }

    private PodVolume readVolume(PersistentVolumeClaim claim, PodVolume volume) {
        return ApiErrors.ifAllowed(() -> reads.volumeOf(claim).map(volume::boundTo)
                .orElse(volume.unknownBecause("it has no PersistentVolume")))
                .orElse(volume.unknownBecause("this account may not get persistentvolumes"));
    }

    /** In-tree disks need no check: they always attach. Without the right to read attachments, the driver's name decides. */
    private PodVolume readAttachment(Pod pod, @Nullable String node, PodVolume volume) {
        if (node == null || !volume.type().equals("csi") || !volume.needsDetach()) {
            return volume;
        }
        String path = VolumeAttachment.path(volume.csi().orElseThrow(), node);
        return ApiErrors.ifAllowed(() -> volume.with(detach(pod, reads.json(path)))).orElse(volume);
    }

    private static Detach detach(Pod pod, Optional<JsonNode> attachment) {
        if (attachment.isEmpty()) {
            return Volumes.areMountedBy(pod) ? Detach.NOT_ATTACHED : Detach.BY_DRIVER;
        }
        return VolumeAttachment.of(attachment.get()).detach();
    }

    /** The names in the annotation of the pod, of its Deployment, StatefulSet or CronJob, and of its custom resource. */
    private Set<String> acceptedByOwners(Pod pod) {
        Set<String> names = new HashSet<>(LateWrites.namedIn(pod));
        Optional<WorkloadKey> declared = new MarkedObject(pod).workload();
        declared.ifPresent(key -> names.addAll(acceptedBy(CustomResources.GROUP, key.kind().plural(), key)));
        declared.or(() -> InjectedMarks.keyOf(pod)).ifPresent(key -> names.addAll(switch (key.kind()) {
            case PROCESS -> Set.of();
            case SERVICE -> acceptedBy("apps", "deployments", key);
            case PERSISTENT -> acceptedBy("apps", "statefulsets", key);
            case CRON_JOB -> acceptedBy("batch", "cronjobs", key);
        }));
        return names;
    }

    /** The object is listed by its name, because the controller may list custom resources but not get them. */
    private Set<String> acceptedBy(String group, String plural, WorkloadKey key) {
        return reads
                .jsonIfAllowed("/apis/" + group + "/v1/namespaces/" + key.namespace() + "/" + plural + "?fieldSelector="
                        + URLEncoder.encode("metadata.name=" + key.name(), StandardCharsets.UTF_8))
                .map(list -> LateWrites.namedIn(list.at("/items/0"))).orElse(Set.of());
    }

}
