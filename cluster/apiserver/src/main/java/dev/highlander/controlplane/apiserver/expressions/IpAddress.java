package dev.highlander.controlplane.apiserver.expressions;

import dev.highlander.controlplane.apiserver.schema.Addresses;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * The value of CEL's {@code net.IP} type.
 *
 * @param inet an address literal, never a host name
 */
record IpAddress(InetAddress inet) {
    /**
     * Parses an IP address as Kubernetes does, rejecting leading zeros, zones and IPv4-mapped IPv6 addresses.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    static IpAddress parse(String text) {
        boolean six = Addresses.isV6(text);
        if ((!six && !Addresses.isV4(text)) || (six && text.indexOf('.') >= 0)) {
            throw new IllegalArgumentException(
                    "IP Address " + GoSyntax.quote(text)
                            + " parse error during conversion from string: " + unparsable(text));
        }
        try {
            IpAddress address = new IpAddress(InetAddress.getByName(text));
            if (six && address.bytes().length == 4) {
                throw new IllegalArgumentException("IPv4-mapped IPv6 address is not allowed: \"" + text + "\"");
            }
            return address;
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("unable to parse IP \"" + text + "\"", e);
        }
    }

    /** Go's error message for an invalid address. */
    static String unparsable(String text) {
        return "ParseAddr(" + GoSyntax.quote(text) + "): unable to parse IP";
    }

    static IpAddress of(byte[] bytes) {
        try {
            return new IpAddress(InetAddress.getByAddress(bytes));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an address has 4 or 16 bytes, not " + bytes.length, e);
        }
    }

    byte[] bytes() {
        return inet.getAddress();
    }

    int family() {
        return bytes().length == 4 ? 4 : 6;
    }

    boolean isUnspecified() {
        return inet.isAnyLocalAddress();
    }

    boolean isLoopback() {
        return inet.isLoopbackAddress();
    }

    boolean isLinkLocalMulticast() {
        return inet.isMulticastAddress() && (family() == 4 ? startsWith(224, 0, 0) : inet.isMCLinkLocal());
    }

    boolean isLinkLocalUnicast() {
        return inet.isLinkLocalAddress();
    }

    boolean isGlobalUnicast() {
        boolean broadcast = family() == 4 && startsWith(255, 255, 255, 255);
        return !isUnspecified() && !isLoopback() && !inet.isMulticastAddress() && !isLinkLocalUnicast() && !broadcast;
    }

    private boolean startsWith(int... octets) {
        byte[] bytes = bytes();
        for (int i = 0; i < octets.length; i++) {
            if ((bytes[i] & 0xff) != octets[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the canonical form. IPv6 is lowercase, with the longest run of zeros compressed. */
    @Override
    public String toString() {
        byte[] bytes = bytes();
        if (bytes.length == 4) {
            return inet.getHostAddress();
        }
        List<String> groups = new ArrayList<>();
        for (int i = 0; i < 16; i += 2) {
            groups.add(Integer.toHexString((bytes[i] & 0xff) << 8 | (bytes[i + 1] & 0xff)));
        }
        int best = 0;
        int length = 0;
        for (int i = 0; i < 8; i++) {
            int end = i;
            while (end < 8 && groups.get(end).equals("0")) {
                end++;
            }
            if (end - i > length) {
                best = i;
                length = end - i;
            }
        }
        return length < 2
                ? String.join(":", groups)
                : String.join(":", groups.subList(0, best)) + "::" + String.join(":", groups.subList(best + length, 8));
    }
}
