package dev.highlander.app.guard.drill.storage;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The claim and the pods of one drill. The pods meet the Pod Security Standard {@code restricted}.
 *
 * @param name the claim's, and the prefix of the pods' names
 */
record Manifests(String name, StorageDrill.Options options) {
    static final String LABEL = "highlander.plexobject.io/storage-drill";
    static final String CONTAINER = "main";
    private static final long NOBODY = 65_534;
    /** Lets the writer report a write that was blocked until its node's return. */
    private static final long WRITER_GRACE_SECONDS = 15;

    PersistentVolumeClaim claim() {
        return new PersistentVolumeClaimBuilder().withMetadata(metadata(name)).withNewSpec()
                .withStorageClassName(options.storageClass()).withAccessModes("ReadWriteOnce").withNewResources()
                .addToRequests("storage", new Quantity(options.size())).endResources().endSpec().build();
    }

    Pod writer() {
        PodBuilder pod = withClaim(pod("writer", script("writer.sh"))).editSpec()
                .withTerminationGracePeriodSeconds(WRITER_GRACE_SECONDS).endSpec();
        return options.node().map(node -> pinned(pod, node)).orElseGet(pod::build);
    }

    Pod observer(Pod writer) {
        return pinned(pod("observer", script("observer.sh")).editSpec().editFirstContainer().addNewEnv()
                .withName("WRITER").withValue(writer.getStatus().getPodIP()).endEnv().endContainer().endSpec(),
                writer.getSpec().getNodeName());
    }

    /** Has the scheduler find another node that can reach the volume, and pulls the image there. It does not mount the volume. */
    Pod placeholder(PersistentVolume volume, String oldNode) {
        VolumeNodeAffinity affinity = volume.getSpec().getNodeAffinity();
        List<NodeSelectorTerm> terms = affinity == null
                ? List.of(new NodeSelectorTerm())
                : affinity.getRequired().getNodeSelectorTerms();
        return withAffinity(pod("placeholder", "sleep 86400"),
                terms.stream().map(term -> withNodeName(term, "NotIn", oldNode)).toList());
    }

    Pod successor(String node) {
        return pinned(withClaim(pod("successor", script("successor.sh"))), node);
    }

    private PodBuilder pod(String role, String script) {
        Map<String, Quantity> resources = Map.of("cpu", new Quantity("100m"), "memory", new Quantity("32Mi"));
        Container container = new ContainerBuilder().withName(CONTAINER).withImage(options.image())
                .withCommand("sh", "-c", script).withTerminationMessagePolicy("FallbackToLogsOnError")
                .addNewEnv().withName("FILE").withValue("/data/" + name).endEnv()
                .addNewEnv().withName("SLOTS").withValue(Integer.toString(Snapshot.SLOTS)).endEnv()
                .addNewEnv().withName("PORT").withValue("7000").endEnv()
                .withNewResources().withRequests(resources).withLimits(resources).endResources()
                .withNewSecurityContext().withAllowPrivilegeEscalation(false).withReadOnlyRootFilesystem(true)
                .withNewCapabilities().withDrop("ALL").endCapabilities().endSecurityContext().build();
        return new PodBuilder().withMetadata(metadata(name + "-" + role)).withNewSpec().withContainers(container)
                .withRestartPolicy("Never").withTerminationGracePeriodSeconds(1L)
                .withAutomountServiceAccountToken(false).addToNodeSelector("kubernetes.io/os", "linux")
                .withNewSecurityContext().withRunAsNonRoot(true).withRunAsUser(NOBODY).withRunAsGroup(NOBODY)
                .withFsGroup(NOBODY).withNewSeccompProfile().withType("RuntimeDefault").endSeccompProfile()
                .endSecurityContext().endSpec();
    }

    private PodBuilder withClaim(PodBuilder pod) {
        return pod.editSpec().addNewVolume().withName("data").withNewPersistentVolumeClaim(name, false).endVolume()
                .editFirstContainer().addNewVolumeMount().withName("data").withMountPath("/data").endVolumeMount()
                .endContainer().endSpec();
    }

    /** A pinned pod tolerates every taint: the user may have drained its node, and a long cut must not evict the observer. */
    private static Pod pinned(PodBuilder pod, String node) {
        return withAffinity(pod.editSpec().addNewToleration().withOperator("Exists").endToleration().endSpec(),
                List.of(withNodeName(new NodeSelectorTerm(), "In", node)));
    }

    private static NodeSelectorTerm withNodeName(NodeSelectorTerm term, String operator, String node) {
        return new NodeSelectorTermBuilder(term).addNewMatchField().withKey("metadata.name").withOperator(operator)
                .withValues(node).endMatchField().build();
    }

    private static Pod withAffinity(PodBuilder pod, List<NodeSelectorTerm> terms) {
        return pod.editSpec().withNewAffinity().withNewNodeAffinity()
                .withNewRequiredDuringSchedulingIgnoredDuringExecution().withNodeSelectorTerms(terms)
                .endRequiredDuringSchedulingIgnoredDuringExecution().endNodeAffinity().endAffinity().endSpec().build();
    }

    private ObjectMeta metadata(String objectName) {
        return new ObjectMetaBuilder().withName(objectName).withNamespace(options.namespace()).addToLabels(LABEL, name)
                .build();
    }

    private static String script(String file) {
        try (InputStream stream = Objects.requireNonNull(Manifests.class.getResourceAsStream(file), file)) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the resource " + file, e);
        }
    }
}
