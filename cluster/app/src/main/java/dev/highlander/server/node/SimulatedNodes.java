package dev.highlander.server.node;

import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.node.fleet.SimulatedFleet;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Responds for simulated nodes, whose addresses are made up and must not be dialled.
 *
 * @param fleet gives null until the nodes have started
 */
public record SimulatedNodes(Supplier<@Nullable SimulatedFleet> fleet) implements NodeStreams {
    @Override
    public InputStream log(String node, LogRequest request) {
        return new ByteArrayInputStream((reason(node) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Session exec(String node, Target target, List<String> command, Wanted wanted) throws IOException {
        throw new NotRunningException(reason(node));
    }

    @Override
    public Session attach(String node, Target target, Wanted wanted) throws IOException {
        throw new NotRunningException(reason(node));
    }

    @Override
    public Duplex connect(String node, String namespace, String pod, int port) throws IOException {
        throw new NotRunningException(reason(node));
    }

    @Override
    public List<Usage> usage(String node) {
        SimulatedFleet started = fleet.get();
        return started == null ? List.of() : LocalNodes.usage(started.usage(node));
    }

    @Override
    public boolean tellsUsage() {
        return true;
    }

    private static String reason(String node) {
        return "node " + node + " is simulated and runs no process";
    }
}
