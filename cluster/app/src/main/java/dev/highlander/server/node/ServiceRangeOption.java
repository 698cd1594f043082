package dev.highlander.server.node;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.node.network.ServiceRange;
import picocli.CommandLine.Option;

/** The option for the Service CIDR, which must be the same for all components of a cluster. */
public final class ServiceRangeOption {
    /** The same name as in Kubernetes. */
    public static final String NAME = "--service-cluster-ip-range";

    @Option(names = NAME, paramLabel = "RANGE", defaultValue = "10.96.0.0/16", description = "The CIDR of service IPs. It must be the same for all components of a cluster, and differ between clusters on one machine. Default: 10.96.0.0/16.")
    String range = "10.96.0.0/16";

    /** For picocli. */
    public ServiceRangeOption() {}

    /**
     * Parses the value.
     *
     * @throws UserError if it is invalid
     */
    public ServiceRange range() {
        try {
            return ServiceRange.parse(range);
        } catch (IllegalArgumentException e) {
            throw new UserError(NAME + " " + e.getMessage());
        }
    }
}
