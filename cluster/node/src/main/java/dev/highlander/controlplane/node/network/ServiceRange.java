package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.runtime.AddressRange;

/**
 * The addresses of a cluster's services. Two clusters on one machine need different ones, as the machine has them all.
 *
 * @param addresses all of them; the first is never given away
 */
public record ServiceRange(AddressRange addresses) {
    /** What nearly all clusters have: 10.96.0.0/16. */
    public static final ServiceRange USUAL = parse("10.96.0.0/16");

    private static final int NAME_SERVER = 10;

    /**
     * Reads an IPv4 range, such as {@code 10.96.0.0/16}.
     *
     * @throws IllegalArgumentException if it is none, saying what was expected
     */
    public static ServiceRange parse(String text) {
        return new ServiceRange(AddressRange.parse(text));
    }

    /** Where everybody expects the API server: the first address that is given away. */
    public String apiServer() {
        return addresses.address(1);
    }

    /** Where nearly all clusters have their name server. */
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
