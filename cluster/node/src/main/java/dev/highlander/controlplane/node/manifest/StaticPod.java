package dev.highlander.controlplane.node.manifest;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A pod that a file on the node describes. As with a kubelet its uid is a hash, so that a changed file is another pod, and its name ends with
 * the node's.
 */
public final class StaticPod {
    /** Marks what stands for a static pod on the API server; its value is the static pod's uid. */
    public static final String MIRROR = "kubernetes.io/config.mirror";
    private static final String HASH = "kubernetes.io/config.hash";
    private static final String SOURCE = "kubernetes.io/config.source";

    private StaticPod() {}

    /**
     * Makes it of what a file says.
     *
     * @param described the pod in the file
     * @param file the file's name; two files may say the same
     * @param text what stands in the file
     */
    public static Pod of(Pod described, String file, String text, String node) {
        ObjectMeta metadata = described.getMetadata() == null ? new ObjectMeta() : described.getMetadata();
        String hash = hash(node + "\n" + file + "\n" + text);
        String namespace = metadata.getNamespace() == null ? "default" : metadata.getNamespace();
        return new PodBuilder(described).editOrNewMetadata().withUid(hash)
                .withName(metadata.getName() + "-" + node.toLowerCase(Locale.ROOT)).withNamespace(namespace)
                .addToAnnotations(Map.of(HASH, hash, SOURCE, "file")).endMetadata()
                // It ends with its file, and not because somebody taints the node.
                .editOrNewSpec().withNodeName(node)
                .addToTolerations(new TolerationBuilder().withOperator("Exists").withEffect("NoExecute").build())
                .endSpec().withStatus(null).build();
    }

    /** What stands for it on the API server, and goes when the node is deleted. */
    public static Pod mirror(Pod pod, Node node) {
        return new PodBuilder(pod).editMetadata().withUid(null).withResourceVersion(null)
                .addToAnnotations(MIRROR, pod.getMetadata().getUid())
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion("v1").withKind("Node")
                        .withName(node.getMetadata().getName()).withUid(node.getMetadata().getUid())
                        .withController(true).build())
                .endMetadata().build();
    }

    /** The uid of the static pod for which a pod stands; empty if it stands for itself. */
    public static Optional<String> mirrored(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return Optional.ofNullable(annotations == null ? null : annotations.get(MIRROR));
    }

    /** The static pod as its mirror shows it: what the API server has filled in, and the status that was reported. Others are left as they are. */
    public static Pod behind(Pod pod) {
        return mirrored(pod)
                .map(uid -> new PodBuilder(pod).editMetadata().withUid(uid).withDeletionTimestamp(null)
                        .withDeletionGracePeriodSeconds(null).endMetadata().build())
                .orElse(pod);
    }

    private static String hash(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
