package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Addresses;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Allocates cluster IPs and node ports to Services. It is stateless: the caller supplies the values in use, and must
 * handle concurrent allocations.
 *
 * @param firstAddress the start of the Service CIDR as an integer, for example that of 10.96.0.0
 * @param addresses the size of the range; its first and last addresses are never allocated
 * @param firstPort the first node port
 * @param ports the number of node ports
 */
public record ServiceAddresses(int firstAddress, int addresses, int firstPort, int ports) {
    /** Kubernetes' usual ranges: 10.96.0.0/16, and ports 30000 to 32767. */
    public static final ServiceAddresses USUAL = new ServiceAddresses((10 << 24) | (96 << 16), 1 << 16, 30_000, 2768);

    private static final int SMALL = 16;
    private static final int LARGEST_LOW_PART = 256;
    private static final FieldPath PORTS = FieldPath.of("spec", "ports");

    /** The range of addresses, such as {@code 10.96.0.0/16}. */
    public String cidr() {
        return text(firstAddress) + "/" + Integer.numberOfLeadingZeros(addresses - 1);
    }

    /** The same ports, with addresses from another range. */
    public ServiceAddresses from(int first, int count) {
        return new ServiceAddresses(first, count, firstPort, ports);
    }

    /**
     * Allocates a Service's missing cluster IP and node ports, and checks that requested ones are available.
     *
     * @param service the Service, modified in place
     * @param addressTaken whether another Service has an address
     * @param portTaken whether another Service has a node port
     * @param random returns a random number below its argument
     * @param problems collects the errors
     */
    public void assign(ObjectNode service, Predicate<String> addressTaken, Predicate<Integer> portTaken,
            IntUnaryOperator random, Problems problems) {
        ObjectNode spec = Tree.make(service, "spec");
        String type = Tree.text(spec, "type");
        if (type.equals("ExternalName")) {
            return;
        }
        address(spec, addressTaken, random, problems);
        boolean balanced = type.equals("LoadBalancer")
                && (!Tree.has(spec, "allocateLoadBalancerNodePorts")
                        || Tree.flag(spec, "allocateLoadBalancerNodePorts"));
        if (hasNodePorts(spec)) {
            nodePorts(Tree.list(spec, "ports"), type.equals("NodePort") || balanced, portTaken, random, problems);
        }
        if (ServiceRules.needsHealthCheck(spec)) {
            healthCheckPort(spec, portTaken, random, problems);
        }
    }

    /** Carries over the allocated cluster IP and node ports that an update leaves unset. */
    public static void keep(ObjectNode updated, ObjectNode old) {
        ObjectNode spec = Tree.make(updated, "spec");
        ObjectNode before = Tree.view(old, "spec");
        if (!Tree.text(spec, "type").equals("ExternalName") && Tree.text(spec, "clusterIP").isEmpty()
                && !Tree.text(before, "clusterIP").isEmpty()) {
            spec.set("clusterIP", before.get("clusterIP"));
            spec.set("clusterIPs", before.path("clusterIPs").deepCopy());
        }
        if (ServiceRules.needsHealthCheck(spec) && before.has("healthCheckNodePort")) {
            spec.putIfAbsent("healthCheckNodePort", before.get("healthCheckNodePort"));
        }
        if (!hasNodePorts(spec) || !hasNodePorts(before)) {
            return;
        }
        Set<Long> taken = new HashSet<>();
        Tree.list(spec, "ports").forEach(port -> taken.add(Tree.number(port, "nodePort")));
        Map<String, Long> given = new HashMap<>();
        Tree.list(before, "ports").forEach(port -> given.put(Tree.text(port, "name"), Tree.number(port, "nodePort")));
        for (JsonNode port : Tree.list(spec, "ports")) {
            Long number = given.get(Tree.text(port, "name"));
            if (port instanceof ObjectNode open && Tree.number(port, "nodePort") == 0 && number != null
                    && taken.add(number)) {
                open.put("nodePort", number);
            }
        }
    }

    /** Rejects a newly requested cluster IP outside the range. An already allocated one is accepted. */
    public void checkRange(ObjectNode service, @Nullable ObjectNode old, Problems problems) {
        String wanted = service.at("/spec/clusterIP").asText();
        if (!(Addresses.isV4(wanted) || Addresses.isV6(wanted))
                || (old != null && !old.at("/spec/clusterIP").asText().isEmpty())) {
            return;
        }
        byte[] bytes = InetAddress.ofLiteral(wanted).getAddress();
        int offset = bytes.length == Integer.BYTES ? ByteBuffer.wrap(bytes).getInt() - firstAddress : 0;
        if (offset < 1 || offset > addresses - 2) {
            problems.invalid(FieldPath.of("spec", "clusterIPs"), wanted, "failed to allocate IP " + wanted
                    + ": the provided IP is not in the valid range. The range of valid IPs is " + text(firstAddress + 1)
                    + "-"
                    + text(firstAddress + addresses - 2));
        }
    }

    /** Whether the Service's type has node ports. */
    static boolean hasNodePorts(ObjectNode spec) {
        String type = Tree.text(spec, "type");
        return type.equals("NodePort") || type.equals("LoadBalancer");
    }

    private void address(ObjectNode spec, Predicate<String> taken, IntUnaryOperator random, Problems problems) {
        String wanted = Tree.text(spec, "clusterIP");
        if (wanted.equals("None")) {
            return;
        }
        if (!wanted.isEmpty()) {
            if (taken.test(wanted)) {
                problems.invalid(FieldPath.of("spec", "clusterIPs"), spec.path("clusterIPs"),
                        "failed to allocate IP " + wanted + ": provided IP is already allocated");
            }
            return;
        }
        if (!Tree.list(spec, "clusterIPs").isEmpty()) {
            problems.invalid(FieldPath.of("spec", "clusterIPs"), spec.path("clusterIPs"),
                    "must be empty when `clusterIP` is not specified");
            return;
        }
        // Prefer the upper band, leaving the lower one for static assignment (KEP-3070).
        int usable = addresses - 2;
        int low = addresses <= SMALL ? 0 : Math.min(Math.max(SMALL, addresses / SMALL), LARGEST_LOW_PART);
        String free = free(low, usable - low, taken, random);
        if (free == null) {
            free = free(0, low, taken, random);
        }
        if (free == null) {
            problems.invalid(FieldPath.of("spec", "clusterIPs"), "", "failed to allocate a serviceIP: range is full");
            return;
        }
        spec.put("clusterIP", free);
        spec.putArray("clusterIPs").add(free);
    }

    /** A free address among {@code count} from the {@code first} on, or null. */
    private @Nullable String free(int first, int count, Predicate<String> taken, IntUnaryOperator random) {
        int start = count == 0 ? 0 : random.applyAsInt(count);
        for (int i = 0; i < count; i++) {
            String candidate = text(firstAddress + 1 + first + (start + i) % count);
            if (!taken.test(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    private void nodePorts(ArrayNode list, boolean allocate, Predicate<Integer> taken, IntUnaryOperator random,
            Problems problems) {
        Set<Integer> own = new HashSet<>();
        for (int i = 0; i < list.size(); i++) {
            int wanted = (int) Tree.number(list.get(i), "nodePort");
            if (wanted == 0) {
                continue;
            }
            own.add(wanted);
            FieldPath path = PORTS.index(i).field("nodePort");
            if (wanted < firstPort || wanted >= firstPort + ports) {
                problems.invalid(path, list.get(i).path("nodePort"),
                        "provided port is not in the valid range. The range of valid "
                                + "ports is " + firstPort + "-" + (firstPort + ports - 1));
            } else if (taken.test(wanted)) {
                problems.invalid(path, list.get(i).path("nodePort"), "provided port is already allocated");
            }
        }
        for (int i = 0; allocate && i < list.size(); i++) {
            if (list.get(i) instanceof ObjectNode open && Tree.number(open, "nodePort") == 0) {
                int free = freePort(taken.or(own::contains), random, PORTS.index(i).field("nodePort"), problems);
                own.add(free);
                open.put("nodePort", free);
            }
        }
    }

    private void healthCheckPort(ObjectNode spec, Predicate<Integer> taken, IntUnaryOperator random,
            Problems problems) {
        Predicate<Integer> used = taken.or(
                number -> Tree.list(spec, "ports").valueStream()
                        .anyMatch(port -> Tree.number(port, "nodePort") == number));
        int wanted = (int) Tree.number(spec, "healthCheckNodePort");
        if (wanted == 0) {
            spec.put("healthCheckNodePort",
                    freePort(used, random, FieldPath.of("spec", "healthCheckNodePort"), problems));
        } else if (wanted < firstPort || wanted >= firstPort + ports || used.test(wanted)) {
            problems.invalid(FieldPath.of("spec", "healthCheckNodePort"), spec.path("healthCheckNodePort"),
                    "must be a free port in the range " + firstPort + "-" + (firstPort + ports - 1));
        }
    }

    /** Returns a free node port, or reports an error and returns 0. */
    private int freePort(Predicate<Integer> taken, IntUnaryOperator random, FieldPath path, Problems problems) {
        int start = random.applyAsInt(ports);
        for (int i = 0; i < ports; i++) {
            int candidate = firstPort + (start + i) % ports;
            if (!taken.test(candidate)) {
                return candidate;
            }
        }
        problems.invalid(path, "", "failed to allocate a nodePort: range is full");
        return 0;
    }

    private static String text(int address) {
        return (address >>> 24) + "." + ((address >>> 16) & 255) + "." + ((address >>> 8) & 255) + "."
                + (address & 255);
    }
}
