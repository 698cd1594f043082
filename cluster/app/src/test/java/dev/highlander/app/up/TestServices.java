package dev.highlander.app.up;

import dev.highlander.controlplane.node.network.ServiceRange;

/** The service addresses of this module's clusters: other modules' tests have the usual ones at the same time, on the same machine. */
final class TestServices {
    static final ServiceRange RANGE = ServiceRange.parse("10.97.0.0/16");

    static final ServiceRange SECOND_RANGE = ServiceRange.parse("10.93.0.0/16");

    private TestServices() {}
}
