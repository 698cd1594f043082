package dev.highlander.workloads.guard.pod;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/** Evaluates the parts of a NetworkPolicy's spec. */
public final class NetworkPolicies {
    private NetworkPolicies() {}

    /** Whether a policy applies to the egress of a pod with these labels. */
    public static boolean restrictsEgress(JsonNode policy, Map<String, String> labels) {
        boolean egress = policy.path("policyTypes").isEmpty()
                ? !policy.path("egress").isEmpty()
                : policy.path("policyTypes").valueStream().anyMatch(type -> type.asText().equals("Egress"));
        return egress && selects(policy.path("podSelector"), labels);
    }

    /** Whether a rule covers a port by its number. */
    public static boolean allowsPort(JsonNode rule, String protocol, int number) {
        return rule.path("ports").isEmpty() || rule.path("ports").valueStream().anyMatch(port -> {
            int first = port.path("port").asInt();
            return port.path("protocol").asText("TCP").equals(protocol)
                    && (!port.hasNonNull("port") || (first <= number && number <= port.path("endPort").asInt(first)));
        });
    }

    /** Whether an {@code ipBlock} covers an address. */
    public static boolean contains(JsonNode ipBlock, String address) {
        return isInRange(address, ipBlock.path("cidr").asText())
                && ipBlock.path("except").valueStream().noneMatch(range -> isInRange(address, range.asText()));
    }

    /** Whether a label selector matches. */
    public static boolean selects(JsonNode selector, Map<String, String> labels) {
        return selector.path("matchLabels").propertyStream()
                .allMatch(label -> label.getValue().asText().equals(labels.get(label.getKey())))
                && selector.path("matchExpressions").valueStream().allMatch(term -> {
                    String key = term.path("key").asText();
                    List<String> values = term.path("values").valueStream().map(JsonNode::asText).toList();
                    boolean listed = labels.containsKey(key) && values.contains(labels.get(key));
                    return switch (term.path("operator").asText()) {
                        case "In" -> listed;
                        case "NotIn" -> !listed;
                        case "Exists" -> labels.containsKey(key);
                        default -> !labels.containsKey(key);
                    };
                });
    }

    /** A malformed range contains nothing. */
    private static boolean isInRange(String address, String cidr) {
        int slash = cidr.indexOf('/');
        try {
            byte[] host = InetAddress.ofLiteral(address).getAddress();
            byte[] network = InetAddress.ofLiteral(cidr.substring(0, Math.max(0, slash))).getAddress();
            int hostBits = network.length * Byte.SIZE - Integer.parseInt(cidr.substring(slash + 1));
            return host.length == network.length
                    && new BigInteger(1, host).xor(new BigInteger(1, network)).bitLength() <= hostBits;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
