package dev.highlander.app.cli.data;

import dev.highlander.console.model.ServerControl;
import dev.highlander.workloads.report.notify.ServerProblem;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The server on which a controller of {@code up} runs. No supplier may block.
 *
 * @param name its node's name
 * @param control how the console manages the servers; empty if the nodes are simulated
 * @param problems the problems that the controller notifies of while it leads, with their causes
 * @param sharedStore empty if the server has a store of its own
 */
public record LocalServer(String name, Optional<ServerControl> control, Supplier<Map<ServerProblem, String>> problems,
        Optional<SharedStore> sharedStore) {

    /**
     * What a server watches when it is one of several.
     *
     * @param shortages its lack of disk or memory, which it notifies of itself, also as a standby
     * @param outage why it cannot use the database
     * @param clockSkew which servers' clocks differ from its own
     * @param peers empty if it has no address at which the others reach it
     */
    public record SharedStore(Supplier<Map<ServerProblem, String>> shortages, Supplier<Optional<String>> outage,
            Supplier<Optional<String>> clockSkew, Optional<Peers> peers) {}

    /**
     * Its connections to the other servers.
     *
     * @param problem why they do not reach each other
     * @param witnessAddress where it serves as a witness for guarded workloads
     */
    public record Peers(Supplier<Optional<String>> problem, InetSocketAddress witnessAddress) {}
}
