package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.runtime.AddressRange;

/**
 * A cluster's service IP range. Two clusters on one machine need different ranges, because the addresses become local
 * to it.
 *
 * @param addresses the range; its network address is never allocated
 */
public record ServiceRange(AddressRange addresses) {
    /** The default, 10.96.0.0/16. */
    public static final ServiceRange USUAL = parse("10.96.0.0/16");

    private static final int NAME_SERVER = 10;

    /**
     * Parses an IPv4 CIDR, such as {@code 10.96.0.0/16}.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static ServiceRange parse(String text) {
        return new ServiceRange(AddressRange.parse(text));
    }

    /** The API server's conventional cluster IP: the first usable address. */
    public String apiServer() {
        return addresses.address(1);
    }

    /** The conventional cluster DNS address: the tenth. */
    String nameServer() {
        return addresses.address(NAME_SERVER);
    }

    boolean contains(String address) {
        return addresses.contains(address);
    }

    @Override
    public String toString() {
        return addresses.toString();
    }
}
