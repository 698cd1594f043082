package dev.highlander.workloads.guard.pod;

import static java.util.Objects.requireNonNull;

import dev.highlander.guard.agent.PodLayout;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.LimitRangeItem;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The DaemonSet that keeps a guarded pod's images on the nodes that could take it. It has a container for each image, in which the static gate waits for a
 * signal; the kubelet does not collect an image that a container uses. It has none of the pod's labels, volumes, variables, ports or probes. Pure.
 */
public final class PrePull {
    /** The label that selects its pods; the value is its name. */
    public static final String LABEL = "highlander.plexobject.io/pre-pull";

    private static final String TOOLS = "highlander-tools";
    private static final int LONGEST_NAME = 63;
    private static final int DIGEST_LENGTH = 8;
    private static final Map<String, Quantity> REQUESTS = Map.of("cpu", new Quantity("5m"), "memory",
            new Quantity("8Mi"));
    /** The runtime starts a container within its limits, which takes more than idling. */
    private static final Map<String, Quantity> LIMITS = Map.of("cpu", new Quantity("100m"), "memory",
            new Quantity("32Mi"));

    private PrePull() {}

    /** The DaemonSet's name for a guard's, which is also a valid label value. */
    public static String name(String guard) {
        String name = "highlander-pre-pull-" + guard.replaceFirst("^guard\\.([a-z]+)\\.", "$1-");
        return name.length() <= LONGEST_NAME && !name.contains(".")
                ? name
                : name.replace('.', '-').substring(0, Math.min(name.length(), LONGEST_NAME - DIGEST_LENGTH - 1)) + "-"
                        + HexFormat.of().toHexDigits(name.hashCode());
    }

    /**
     * The DaemonSet.
     *
     * @param metadata its own, with its {@link #name}
     * @param guardImage supplies the gate; the pod's agent may be of a version whose gate cannot idle
     * @param ranges those of the namespace that are known
     */
    public static DaemonSet of(ObjectMeta metadata, PodSpec guarded, String guardImage, List<LimitRange> ranges) {
        ResourceRequirements resources = resources(ranges);
        Container agent = HelperPods.agentOf(guarded);
        Container installer = container("install", agent, resources, false).withImage(guardImage)
                .withImagePullPolicy(null).withCommand("highlander-guard", "install").build();
        Map<String, Container> byImage = new LinkedHashMap<>();
        Stream.of(guarded.getContainers(), guarded.getInitContainers(), List.of(installer)).flatMap(List::stream)
                .forEach(container -> byImage.putIfAbsent(container.getImage(), container));
        List<Container> idle = new ArrayList<>();
        byImage.values().forEach(like -> idle.add(container("image-" + idle.size(), like, resources, true)
                .withCommand(PodLayout.TOOLS.program().toString(), "idle").build()));
        PodSpec pod = placedLike(guarded).withInitContainers(installer).withContainers(idle).addNewVolume()
                .withName(TOOLS).withNewEmptyDir().withMedium("Memory").endEmptyDir().endVolume().build();
        Map<String, String> selector = Map.of(LABEL, metadata.getName());
        // All nodes pull at once, and `helm --wait` waits for none of them.
        return new DaemonSetBuilder().withMetadata(metadata).withNewSpec().withNewSelector().withMatchLabels(selector)
                .endSelector().withNewUpdateStrategy().withType("RollingUpdate").withNewRollingUpdate()
                .withNewMaxUnavailable("100%").endRollingUpdate().endUpdateStrategy().withNewTemplate()
                .withMetadata(HelperPods.metadata(LABEL, metadata.getName())).withSpec(pod).endTemplate().endSpec()
                .build();
    }

    /** With the pod's account for its pull secrets, but without a token. A toleration that ends would only have the pod created again. */
    private static PodSpecBuilder placedLike(PodSpec guarded) {
        return new PodSpecBuilder().withNodeName(guarded.getNodeName()).withNodeSelector(guarded.getNodeSelector())
                .withAffinity(Optional.ofNullable(guarded.getAffinity()).map(Affinity::getNodeAffinity)
                        .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
                        .map(required -> new Affinity(new NodeAffinity(null, required), null, null)).orElse(null))
                .withTolerations(guarded.getTolerations().stream()
                        .map(given -> new TolerationBuilder(given).withTolerationSeconds(null).build()).toList())
                .withImagePullSecrets(guarded.getImagePullSecrets())
                .withServiceAccountName(guarded.getServiceAccountName()).withAutomountServiceAccountToken(false)
                .withEnableServiceLinks(false).withHostUsers(guarded.getHostUsers())
                .withSecurityContext(guarded.getSecurityContext() == null
                        ? null
                        : new PodSecurityContextBuilder(guarded.getSecurityContext()).withSysctls(List.of()).build())
                .withTerminationGracePeriodSeconds(1L);
    }

    private static ContainerBuilder container(String name, Container like, ResourceRequirements resources,
            boolean readOnly) {
        return new ContainerBuilder().withName(name).withImage(like.getImage())
                .withImagePullPolicy(like.getImagePullPolicy()).withResources(resources)
                .withSecurityContext(GuardTemplate.securityContext(like)).addNewVolumeMount().withName(TOOLS)
                .withMountPath(PodLayout.TOOLS.folder().toString()).withReadOnly(readOnly ? true : null)
                .endVolumeMount();
    }

    /** A quota may demand both requests and limits. A LimitRange raises them to its minimum, and the requests to its ratio. */
    private static ResourceRequirements resources(List<LimitRange> ranges) {
        List<LimitRangeItem> rules = ranges.stream().flatMap(range -> Stream.ofNullable(range.getSpec()))
                .flatMap(spec -> spec.getLimits().stream()).toList();
        Map<String, Quantity> requests = new TreeMap<>(REQUESTS);
        Map<String, Quantity> limits = new TreeMap<>(LIMITS);
        for (String resource : REQUESTS.keySet()) {
            amounts(rules, LimitRangeItem::getMin, resource).forEach(minimum -> {
                requests.merge(resource, minimum, PrePull::larger);
                limits.merge(resource, minimum, PrePull::larger);
            });
            BigDecimal limit = requireNonNull(limits.get(resource)).getNumericalAmount();
            amounts(rules, LimitRangeItem::getMaxLimitRequestRatio, resource).map(Quantity::getNumericalAmount)
                    .filter(ratio -> ratio.compareTo(BigDecimal.ONE) >= 0)
                    .map(ratio -> limit.divide(ratio, resource.equals("cpu") ? 3 : 0, RoundingMode.CEILING))
                    .forEach(least -> requests.merge(resource, new Quantity(least.toPlainString()), PrePull::larger));
        }
        return new ResourceRequirementsBuilder().withRequests(requests).withLimits(limits).build();
    }

    private static Stream<Quantity> amounts(List<LimitRangeItem> rules,
            Function<LimitRangeItem, Map<String, Quantity>> field, String resource) {
        return rules.stream().flatMap(rule -> Stream.ofNullable(field.apply(rule)))
                .flatMap(amounts -> Stream.ofNullable(amounts.get(resource)));
    }

    private static Quantity larger(Quantity one, Quantity other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
