package dev.highlander.server.up;

import dev.highlander.controlplane.node.network.ServiceRange;

/**
 * The Service CIDR of this module's clusters. Other modules' tests use the default one concurrently on the same host.
 */
final class TestServices {
    static final ServiceRange RANGE = ServiceRange.parse("10.97.0.0/16");

    static final ServiceRange SECOND_RANGE = ServiceRange.parse("10.93.0.0/16");

    private TestServices() {}
}
