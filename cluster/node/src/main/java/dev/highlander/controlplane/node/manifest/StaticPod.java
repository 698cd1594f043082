package dev.highlander.controlplane.node.manifest;

import dev.highlander.io.Hashes;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Builds static pods and their mirror pods. As in the kubelet, a static pod's UID is a hash of its manifest, so an edit
 * creates a new pod, and its name ends with the node's name.
 */
public final class StaticPod {
    /** The annotation that marks a mirror pod. Its value is the static pod's UID. */
    public static final String MIRROR = "kubernetes.io/config.mirror";
    private static final String HASH = "kubernetes.io/config.hash";
    private static final String SOURCE = "kubernetes.io/config.source";

    private StaticPod() {}

    /**
     * Builds a static pod from a manifest.
     *
     * @param described the parsed pod
     * @param file the file's name, which distinguishes identical manifests
     * @param text the file's content
     */
    public static Pod of(Pod described, String file, String text, String node) {
        ObjectMeta metadata = described.getMetadata() == null ? new ObjectMeta() : described.getMetadata();
        String hash = hash(node + "\n" + file + "\n" + text);
        String namespace = metadata.getNamespace() == null ? "default" : metadata.getNamespace();
        return new PodBuilder(described).editOrNewMetadata().withUid(hash)
                .withName(metadata.getName() + "-" + node.toLowerCase(Locale.ROOT)).withNamespace(namespace)
                .addToAnnotations(Map.of(HASH, hash, SOURCE, "file")).endMetadata()
                // Tolerate all NoExecute taints: only removing the manifest stops a static pod.
                .editOrNewSpec().withNodeName(node)
                .addToTolerations(new TolerationBuilder().withOperator("Exists").withEffect("NoExecute").build())
                .endSpec().withStatus(null).build();
    }

    /** Builds the mirror pod, which the Node owns. */
    public static Pod mirror(Pod pod, Node node) {
        return new PodBuilder(pod).editMetadata().withUid(null).withResourceVersion(null)
                .addToAnnotations(MIRROR, pod.getMetadata().getUid())
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion("v1").withKind("Node")
                        .withName(node.getMetadata().getName()).withUid(node.getMetadata().getUid())
                        .withController(true).build())
                .endMetadata().build();
    }

    /** Returns the static pod's UID if this is a mirror pod. */
    public static Optional<String> mirrored(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return Optional.ofNullable(annotations == null ? null : annotations.get(MIRROR));
    }

    /** Converts a mirror pod back to its static pod, keeping the defaults and status. Returns other pods unchanged. */
    public static Pod behind(Pod pod) {
        return mirrored(pod)
                .map(uid -> new PodBuilder(pod).editMetadata().withUid(uid).withDeletionTimestamp(null)
                        .withDeletionGracePeriodSeconds(null).endMetadata().build())
                .orElse(pod);
    }

    private static String hash(String text) {
        return Hashes.shortSha256(text, 16);
    }
}
