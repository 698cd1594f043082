package dev.highlander.server.servers;

import dev.highlander.app.cli.Configuration;
import dev.highlander.io.FileTree;
import dev.highlander.server.node.Runtimes;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the nodes that earlier runs had in a data directory and this run lacks. Their leftover containers are stopped
 * first, so that no pod runs twice. Then the Nodes are deleted, so that the pods are replaced immediately. Their
 * volumes are kept for a later run.
 */
public final class FormerNodes {
    /** The subdirectory in which {@code up --nodes} stores everything but the API server's data. */
    public static final String PARTS = "parts";
    private static final Logger LOG = LoggerFactory.getLogger(FormerNodes.class);
    private static final String PREFIX = "node-";
    private static final String PODS = "pods";

    private FormerNodes() {}

    /** The name of a node of {@code up --nodes}, counted from 1. */
    public static String name(int number) {
        return PREFIX + number;
    }

    /**
     * Removes the former nodes.
     *
     * @param home the data directory
     * @param parts the directory with the nodes of {@code up --nodes}
     * @param present the nodes of this run
     * @param cluster supplies a client, which is closed here; called only if there is a node to remove
     */
    public static void end(Path home, Path parts, Set<String> present, Supplier<KubernetesClient> cluster)
            throws IOException, InterruptedException {
        Map<String, Path> gone = directories(home, parts);
        gone.keySet().removeAll(present);
        if (gone.isEmpty()) {
            return;
        }
        try (KubernetesClient client = cluster.get()) {
            for (Map.Entry<String, Path> node : gone.entrySet()) {
                new Runtimes(node.getValue(), System.getenv(), InstantSource.system()).endAll();
                client.nodes().withName(node.getKey()).delete();
                FileTree.delete(node.getValue().resolve(PODS));
                LOG.info("removed node {} of an earlier run", node.getKey());
            }
        }
    }

    /** The directories of nodes that may have pods, by node name. */
    private static Map<String, Path> directories(Path home, Path parts) throws IOException {
        Map<String, Path> found = new TreeMap<>();
        found.put(NodeName.last(home, Configuration.hostName()), home.resolve("node"));
        if (Files.exists(parts)) {
            try (Stream<Path> files = Files.list(parts)) {
                List<Path> nodes = files.filter(path -> String.valueOf(path.getFileName()).startsWith(PREFIX)).toList();
                nodes.forEach(path -> found.put(String.valueOf(path.getFileName()), path));
            }
        }
        found.values().removeIf(path -> !Files.isDirectory(path.resolve(PODS)));
        return found;
    }
}
