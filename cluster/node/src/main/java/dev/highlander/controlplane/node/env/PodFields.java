package dev.highlander.controlplane.node.env;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceFieldSelector;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Resolves downward API values.
 *
 * @param address the pod IP
 * @param machine the host IP
 * @param allocatable the node's allocatable resources, the default for missing limits
 */
public record PodFields(Pod pod, String address, String machine, Map<String, Quantity> allocatable) {
    private static final Pattern KEYED = Pattern.compile("metadata\\.(labels|annotations)\\['(.+)'\\]");

    /** The value at a path such as {@code metadata.labels['app']}. */
    public String field(String path) throws ConfigurationMissing {
        Matcher keyed = KEYED.matcher(path);
        if (keyed.matches()) {
            return map(keyed.group(1)).getOrDefault(keyed.group(2), "");
        }
        return switch (path) {
            case "metadata.name" -> text(pod.getMetadata().getName());
            case "metadata.namespace" -> text(pod.getMetadata().getNamespace());
            case "metadata.uid" -> text(pod.getMetadata().getUid());
            case "metadata.labels" -> lines(map("labels"));
            case "metadata.annotations" -> lines(map("annotations"));
            case "spec.nodeName" -> text(pod.getSpec().getNodeName());
            case "spec.serviceAccountName" -> text(pod.getSpec().getServiceAccountName());
            case "status.podIP", "status.podIPs" -> address;
            case "status.hostIP", "status.hostIPs" -> machine;
            default -> throw new ConfigurationMissing("fieldPath \"" + path + "\" is not supported");
        };
    }

    /**
     * Returns a container's request or limit, divided by the divisor and rounded up.
     *
     * @param own the default container if the selector names none
     */
    public String resource(ResourceFieldSelector selector, @Nullable Container own) throws ConfigurationMissing {
        Container container = selector.getContainerName() == null || selector.getContainerName().isEmpty()
                ? own
                : container(selector.getContainerName());
        if (container == null) {
            throw new ConfigurationMissing("container \"" + selector.getContainerName() + "\" not found");
        }
        String resource = text(selector.getResource());
        int dot = resource.indexOf('.');
        if (dot < 0 || !(resource.startsWith("limits.") || resource.startsWith("requests."))) {
            throw new ConfigurationMissing("resource \"" + resource + "\" is not supported");
        }
        BigDecimal amount = amount(container, resource.substring(0, dot), resource.substring(dot + 1));
        BigDecimal divisor = selector.getDivisor() == null ? BigDecimal.ZERO : number(selector.getDivisor());
        return amount.divide(divisor.signum() == 0 ? BigDecimal.ONE : divisor, 0, RoundingMode.CEILING).toBigInteger()
                .toString();
    }

    private BigDecimal amount(Container container, String side, String name) {
        var resources = container.getResources();
        Map<String, Quantity> limits = resources == null || resources.getLimits() == null
                ? Map.of()
                : resources.getLimits();
        Map<String, Quantity> requests = resources == null || resources.getRequests() == null
                ? Map.of()
                : resources.getRequests();
        if (side.equals("requests")) {
            Quantity request = requests.get(name);
            return request == null ? BigDecimal.ZERO : number(request);
        }
        ResourceRequirements ofPod = pod.getSpec().getResources();
        Map<String, Quantity> defaults = ofPod != null && ofPod.getLimits().containsKey(name)
                ? ofPod.getLimits()
                : allocatable;
        Quantity limit = limits.getOrDefault(name, defaults.get(name));
        return limit == null ? BigDecimal.ZERO : number(limit);
    }

    private @Nullable Container container(String name) {
        return pod.getSpec().getContainers().stream().filter(container -> name.equals(container.getName())).findFirst()
                .or(() -> pod.getSpec().getInitContainers().stream().filter(init -> name.equals(init.getName()))
                        .findFirst())
                .orElse(null);
    }

    private Map<String, String> map(String which) {
        Map<String, String> map = which.equals("labels")
                ? pod.getMetadata().getLabels()
                : pod.getMetadata().getAnnotations();
        return map == null ? Map.of() : map;
    }

    /** One {@code key="value"} a line, sorted, quoted as Go does. */
    private static String lines(Map<String, String> map) {
        return new TreeMap<>(map).entrySet().stream().map(entry -> entry.getKey() + "=" + quote(entry.getValue()))
                .collect(Collectors.joining("\n"));
    }

    private static String quote(String value) {
        return "\"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\t", "\\t")
                + "\"";
    }

    static BigDecimal number(Quantity quantity) {
        return Quantity.getAmountInBytes(quantity);
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }
}
