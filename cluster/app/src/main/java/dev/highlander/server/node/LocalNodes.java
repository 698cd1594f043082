package dev.highlander.server.node;

import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.http.SocketDuplex;
import dev.highlander.controlplane.apiserver.streams.NodeDoor;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeUsage;
import dev.highlander.controlplane.node.PodLogs;
import dev.highlander.controlplane.node.logs.LogOptions;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/** Connects the API server to nodes in the same JVM. */
public final class LocalNodes implements NodeStreams {
    private final Map<String, NodeAgent> nodes = new ConcurrentHashMap<>();

    private final InstantSource clock;

    /**
     * Creates an empty registry.
     *
     * @param clock wall time, for {@code sinceSeconds} of log requests
     */
    public LocalNodes(InstantSource clock) {
        this.clock = clock;
    }

    /** Adds a node; the caller closes the agent. */
    public void add(String node, NodeAgent agent) {
        nodes.put(node, agent);
    }

    boolean has(String node) {
        return nodes.containsKey(node);
    }

    /** The handler of a node's kubelet port, which admits only API servers. */
    public NodeDoor kubeletApi(String node) {
        return new NodeDoor(node, this, user -> user.name().equals(AllNodes.API_SERVER));
    }

    @Override
    public InputStream log(String node, LogRequest request) throws IOException {
        try {
            return agent(node).logs().open(request.namespace(), request.pod(), request.container(), options(request));
        } catch (PodLogs.Unavailable e) {
            throw new NoSuchLogException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public InputStream logArchive(String node, String namespace, String workload, Map<String, String> query)
            throws IOException {
        try {
            return agent(node).logs().openArchive(namespace, workload, query);
        } catch (PodLogs.Unavailable e) {
            throw new NoSuchLogException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Session exec(String node, Target target, List<String> command, Wanted wanted) throws IOException {
        try {
            return new LocalSession(agent(node).streams().exec(target.namespace(), target.pod(), target.container(),
                    command, wanted.terminal()), wanted, true);
        } catch (PodLogs.Unavailable e) {
            throw new NotRunningException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Session attach(String node, Target target, Wanted wanted) throws IOException {
        try {
            return new LocalSession(agent(node).streams().attach(target.namespace(), target.pod(), target.container(),
                    wanted.input()), wanted, false);
        } catch (PodLogs.Unavailable e) {
            throw new NotRunningException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public long signal(String node, Target target, String signal) throws IOException {
        try {
            return agent(node).streams().signal(target.namespace(), target.pod(), target.container(), signal);
        } catch (PodLogs.Unavailable e) {
            throw new NotRunningException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Duplex connect(String node, String namespace, String pod, int port) throws IOException {
        try {
            return new SocketDuplex(agent(node).streams().connect(namespace, pod, port));
        } catch (PodLogs.Unavailable e) {
            throw new NotRunningException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<Usage> usage(String node) throws IOException {
        return usage(agent(node).usage().read());
    }

    static List<Usage> usage(List<NodeUsage.Used> counters) {
        return counters.stream()
                .map(used -> new Usage(new Target(used.namespace(), used.pod(), used.container()), used.at(),
                        used.stats().cpuNanos(), used.stats().memoryBytes()))
                .toList();
    }

    @Override
    public boolean tellsUsage() {
        return true;
    }

    private NodeAgent agent(String node) throws IOException {
        NodeAgent agent = nodes.get(node);
        if (agent == null) {
            throw new IOException("node " + node + " is not in this process");
        }
        return agent;
    }

    private LogOptions options(LogRequest request) {
        Optional<Instant> since = request.sinceTime() != null
                ? Optional.of(request.sinceTime())
                : Optional.ofNullable(request.since()).map(age -> clock.instant().minus(age));
        return new LogOptions(request.follow(), request.previous(), request.timestamps(), since,
                request.tailLines() < 0 ? OptionalLong.empty() : OptionalLong.of(request.tailLines()),
                request.limitBytes() < 0 ? OptionalLong.empty() : OptionalLong.of(request.limitBytes()));
    }
}
