package dev.highlander.ownership.simulator;

import dev.highlander.ownership.LeaseName;
import java.util.List;

/**
 * The objects that all components of one simulation share.
 *
 * @param world the event loop and random source
 * @param network the simulated network
 * @param checker the invariant checker
 * @param scenario the parameters drawn from the seed
 * @param candidates the system under test
 */
record SimulationContext(World world, Network network, InvariantChecker checker, Scenario scenario,
        Candidates candidates) {
    List<LeaseName> leases() {
        return scenario.leaseSpecs().stream().map(Scenario.LeaseSpec::lease).toList();
    }
}
