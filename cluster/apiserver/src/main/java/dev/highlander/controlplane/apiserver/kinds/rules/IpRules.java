package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.schema.Addresses;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;

/** Validates IP addresses and CIDRs. */
final class IpRules {
    private IpRules() {}

    static boolean isAddress(String text) {
        return Addresses.isLenient(text);
    }

    /** Whether the first CIDR is a strict subset of the second. Both must be valid. */
    static boolean isStrictSubset(String inner, String outer) {
        byte[] small = address(inner).getAddress();
        byte[] large = address(outer).getAddress();
        int free = large.length * Byte.SIZE - prefix(outer);
        return small.length == large.length && prefix(inner) > prefix(outer)
                && new BigInteger(1, small).shiftRight(free).equals(new BigInteger(1, large).shiftRight(free));
    }

    private static InetAddress address(String range) {
        return InetAddress.ofLiteral(Addresses.withoutLeadingZeros(range.substring(0, range.indexOf('/'))));
    }

    private static int prefix(String range) {
        return Integer.parseInt(range.substring(range.indexOf('/') + 1));
    }

    /** Allows at most one address or CIDR per IP family. */
    static void onePerFamily(List<String> addresses, JsonNode list, FieldPath path, Problems problems) {
        if (addresses.stream().map(address -> address.contains(":")).distinct().count() < addresses.size()) {
            problems.invalid(path, list, "may specify no more than one for each IP family");
        }
    }

    static void address(String text, FieldPath path, Problems problems) {
        if (!isAddress(text)) {
            problems.invalid(path, text, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)");
        }
    }

    static void range(String text, FieldPath path, Problems problems) {
        if (!Addresses.isLenientCidr(text)) {
            problems.invalid(path, text, "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)");
        }
    }

    /**
     * Like {@link #hostAddress}, but allows loopback for an endpoint with a {@code nodeName}. Kubernetes rejects that,
     * but pods here may share the host's network and have loopback addresses.
     */
    static void endpointAddress(String text, JsonNode endpoint, FieldPath path, Problems problems) {
        if (!(text.startsWith("127.") && !endpoint.path("nodeName").asText().isEmpty())) {
            hostAddress(text, path, problems);
        }
    }

    /** Rejects unspecified, loopback, link-local and link-local multicast addresses. */
    static void hostAddress(String text, FieldPath path, Problems problems) {
        address(text, path, problems);
        if (text.equals("0.0.0.0") || text.equals("::")) {
            problems.invalid(path, text, "may not be unspecified (" + text + ")");
        }
        if (text.startsWith("127.") || text.equals("::1")) {
            problems.invalid(path, text, "may not be in the loopback range (127.0.0.0/8, ::1/128)");
        }
        if (text.startsWith("169.254.") || text.startsWith("fe80:")) {
            problems.invalid(path, text, "may not be in the link-local range (169.254.0.0/16, fe80::/10)");
        }
        if (text.startsWith("224.0.0.") || text.startsWith("ff02:")) {
            problems.invalid(path, text, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)");
        }
    }
}
