package dev.highlander.app.up;

import dev.highlander.app.Configuration;
import dev.highlander.app.node.Runtimes;
import dev.highlander.controlplane.node.files.FileTree;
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
 * Nodes that earlier runs had in a data directory and this one has not, because it has fewer, or all parts in one process. Nobody looks after
 * what they have left running, so that is ended before others can start the same pods. Then the nodes are deleted, so that the pods go
 * elsewhere at once. Their volumes stay, for a run that has them again.
 */
final class FormerNodes {
    /** Where {@code up --nodes} keeps all that is not the API server's. */
    static final String PARTS = "parts";
    private static final Logger LOG = LoggerFactory.getLogger(FormerNodes.class);
    private static final String PREFIX = "node-";
    private static final String PODS = "pods";

    private FormerNodes() {}

    /** The name of a node of {@code up --nodes}, counted from 1. */
    static String name(int number) {
        return PREFIX + number;
    }

    /**
     * Ends all that are not there any more.
     *
     * @param home the data directory
     * @param parts where a cluster with several nodes has theirs
     * @param present the nodes of this run
     * @param cluster a way to the cluster, closed here; asked for only if there is something to end
     */
    static void end(Path home, Path parts, Set<String> present, Supplier<KubernetesClient> cluster)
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
                LOG.info("node {} of an earlier run is no more", node.getKey());
            }
        }
    }

    /** Those that may have pods, by name. */
    private static Map<String, Path> directories(Path home, Path parts) throws IOException {
        Map<String, Path> found = new TreeMap<>();
        found.put(Configuration.hostName(), home.resolve("node"));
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
