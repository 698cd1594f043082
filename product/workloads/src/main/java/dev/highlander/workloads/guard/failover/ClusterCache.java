package dev.highlander.workloads.guard.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.pod.NetworkPolicies;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Recent responses about nodes and storage, which all workloads of a lost node ask for at once. They are read on demand and not watched: few are needed
 * while all is well, and the ClusterRole of an earlier version allows no watch. One for each term; thread-safe.
 */
public final class ClusterCache {
    /** For what a failover in progress depends on. */
    static final Duration FRESH = Duration.ofSeconds(2);
    /** For what only serves a warning, or does not change. Nothing is kept for much longer. */
    static final Duration STALE = Duration.ofMinutes(1);
    /** For long lists, and for the claims of a pod that is still starting. */
    static final Duration RECENT = Duration.ofSeconds(10);
    /** In a larger cluster, the first nodes by name stand for all. */
    private static final int SAMPLE = 200;

    private final StorageReader storage;
    private final ClusterReads reads;
    private final TimeSource time;
    private final Map<List<Object>, Response> responses = new ConcurrentHashMap<>();
    /** Part of the key of each response that the leader's own writes can outdate. */
    private final AtomicLong writes = new AtomicLong();

    private record Response(Object value, long at) {}

    private record Attached(String name, String node, Optional<String> persistentVolume) {}

    public ClusterCache(StorageReader storage, TimeSource time) {
        this.storage = storage;
        this.reads = storage.reads();
        this.time = time;
    }

    /** For reads that must not be cached. */
    ClusterReads direct() {
        return reads;
    }

    /** The leader has changed a node, a pod on it, or an attachment. */
    public void invalidate() {
        writes.incrementAndGet();
    }

    /** A silent node is always read again, as a pod may be removed for it. */
    NodeView node(String name, Duration maxAge) {
        Response last = responses.get(List.<Object>of("node", name, writes.get()));
        boolean silent = last != null && ((NodeView) last.value).isSilent();
        return get(silent ? Duration.ZERO : maxAge, () -> reads.nodeView(name), "node", name, writes.get());
    }

    /** Empty if the controller may not list nodes. */
    Optional<List<Node>> nodes() {
        return get(FRESH, () -> ApiErrors.ifAllowed(() -> reads.nodes(SAMPLE)), "nodes");
    }

    List<Pod> podsOn(String node) {
        return get(FRESH, () -> reads.podsOn(node), "pods", node, writes.get());
    }

    /** A pod's volumes, judged by their attachments on a node. A missing attachment means something only once the pod has mounted. */
    PodStorage storage(Pod pod, String node, Duration maxAge) {
        return get(maxAge, () -> storage.read(pod, node), "storage", pod.getMetadata().getUid(), node,
                Volumes.areMountedBy(pod));
    }

    /** The volumes of a pod that has no node yet. */
    PodStorage storage(Pod unscheduled) {
        return get(RECENT, () -> storage.read(unscheduled, null), "storage", unscheduled.getMetadata().getUid());
    }

    /** Fails with code 403 if the controller may not read it. */
    Optional<VolumeAttachment> attachment(CsiVolume volume, String node, Duration maxAge) {
        String path = VolumeAttachment.path(volume, node);
        return get(maxAge, () -> reads.json(path).map(VolumeAttachment::of), path, writes.get());
    }

    /** The nodes to which a volume may be attached, which a released Lease does not tell. None if the controller may not list attachments. */
    List<String> nodesOf(PodVolume volume) {
        Optional<String> bound = volume.bound().map(found -> found.getMetadata().getName());
        return get(RECENT, this::listAttachments, "attachments").stream()
                .filter(each -> each.persistentVolume.equals(bound)
                        || each.name.equals(volume.csi().orElseThrow().attachmentName(each.node)))
                .map(Attached::node).toList();
    }

    /** The pods of a node that use a volume, inline or by any claim in any namespace. A terminating pod counts. */
    List<Pod> usersOf(CsiVolume volume, String node) {
        return podsOn(node).stream().filter(pod -> !new PodFacts(pod).ended() && pod.getSpec().getVolumes().stream()
                .flatMap(own -> resolve(pod, own).stream()).anyMatch(volume::mayBe)).toList();
    }

    /** The names of the NetworkPolicies that may keep a pod's agent from the API server. */
    List<String> egressPolicies(Pod pod) {
        String path = "/apis/networking.k8s.io/v1/namespaces/" + pod.getMetadata().getNamespace() + "/networkpolicies";
        return get(RECENT, () -> reads.jsonIfAllowed(path), path).stream()
                .flatMap(list -> list.path("items").valueStream())
                .filter(policy -> NetworkPolicies.restrictsEgress(policy.path("spec"), pod.getMetadata().getLabels()))
                .map(policy -> policy.at("/metadata/name").asText()).sorted().toList();
    }

    /** A pod gets a node only after its claims are bound, and the binding cannot change under it. */
    private Optional<CsiVolume> resolve(Pod pod, Volume volume) {
        if (volume.getPersistentVolumeClaim() == null && volume.getEphemeral() == null) {
            return CsiVolume.of(volume);
        }
        String claim = volume.getEphemeral() == null
                ? volume.getPersistentVolumeClaim().getClaimName()
                : pod.getMetadata().getName() + "-" + volume.getName();
        return get(STALE,
                () -> reads.claim(pod.getMetadata().getNamespace(), claim).flatMap(reads::volumeOf)
                        .flatMap(CsiVolume::of),
                "claim", String.valueOf(pod.getMetadata().getUid()), claim);
    }

    private List<Attached> listAttachments() {
        List<Attached> found = new ArrayList<>();
        String next = "";
        do {
            String query = "?limit=500&continue=" + URLEncoder.encode(next, StandardCharsets.UTF_8);
            JsonNode page = reads.jsonIfAllowed(VolumeAttachment.PATH + query).orElse(MissingNode.getInstance());
            for (JsonNode item : page.path("items")) {
                found.add(new Attached(item.at("/metadata/name").asText(), item.at("/spec/nodeName").asText(),
                        Optional.of(item.at("/spec/source/persistentVolumeName").asText())));
            }
            next = page.at("/metadata/continue").asText();
        } while (!next.isEmpty());
        return found;
    }

    @SuppressWarnings("unchecked") // The first part of a key determines the type of its response.
    private <T> T get(Duration maxAge, Supplier<T> request, Object... key) {
        Response last = responses.get(List.of(key));
        if (last != null && time.since(last.at).compareTo(maxAge) < 0) {
            return (T) last.value;
        }
        T value = request.get();
        if (responses.put(List.of(key), new Response(value, time.nanos())) == null) {
            responses.values().removeIf(old -> time.since(old.at).compareTo(STALE.multipliedBy(2)) > 0);
        }
        return value;
    }
}
