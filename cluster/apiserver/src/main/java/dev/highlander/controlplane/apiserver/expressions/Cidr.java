package dev.highlander.controlplane.apiserver.expressions;

import dev.highlander.controlplane.apiserver.schema.Addresses;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;

/**
 * The value of CEL's {@code net.CIDR} type.
 *
 * @param address an address in the range
 * @param prefix the prefix length: up to 32 for IPv4, and 128 for IPv6
 */
record Cidr(IpAddress address, int prefix) {
    /**
     * Parses a CIDR such as {@code 10.0.0.0/8}.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    static Cidr parse(String text) {
        int slash = text.lastIndexOf('/');
        if (slash < 0) {
            throw malformed(text, "no '/'");
        }
        String given = text.substring(0, slash);
        if (!Addresses.isV4(given) && !Addresses.isV6(given)) {
            throw malformed(text, IpAddress.unparsable(given));
        }
        String length = text.substring(slash + 1);
        if (!length.matches("0|[1-9]\\d{0,8}")) {
            throw malformed(text, "bad bits after slash: " + GoSyntax.quote(length));
        }
        IpAddress address = IpAddress.parse(given);
        int prefix = Integer.parseInt(length);
        if (prefix > address.bytes().length * 8) {
            throw malformed(text, "prefix length out of range");
        }
        return new Cidr(address, prefix);
    }

    /** The prefix is repeated on purpose, to match Kubernetes' message. */
    private static IllegalArgumentException malformed(String text, String why) {
        return new IllegalArgumentException("network address parse error during conversion from string: ".repeat(2)
                + "netip.ParsePrefix(" + GoSyntax.quote(text) + "): " + why);
    }

    boolean contains(IpAddress other) {
        return other.family() == address.family() && masked(other, prefix).equals(masked(address, prefix));
    }

    boolean contains(Cidr other) {
        return other.prefix >= prefix && contains(other.address);
    }

    /** Returns the CIDR with its host bits cleared. */
    Cidr masked() {
        return new Cidr(masked(address, prefix), prefix);
    }

    private static IpAddress masked(IpAddress address, int bits) {
        byte[] bytes = address.bytes();
        for (int i = 0; i < bytes.length; i++) {
            int kept = Math.clamp(bits - i * 8L, 0, 8);
            bytes[i] &= (byte) (0xff << (8 - kept));
        }
        return IpAddress.of(bytes);
    }

    @Override
    public String toString() {
        return address + "/" + prefix;
    }
}
