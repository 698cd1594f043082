package dev.highlander.ownership.simulator;

import dev.highlander.ownership.LeaseName;
import java.util.List;

/**
 * The objects that all components of one simulation share.
 *
 * @param world the event loop and random source
 * @param network the simulated network
 * @param witness the invariant checker
 * @param scenario the parameters drawn from the seed
 * @param candidates the system under test
 */
record Stage(World world, Network network, Witness witness, Scenario scenario, Candidates candidates) {
    List<LeaseName> leases() {
        return scenario.topics().stream().map(Scenario.Topic::lease).toList();
    }
}
