package dev.highlander.bench.raft.faults;

import dev.highlander.bench.election.server.NotAvailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** How network partitions between nodes are created. */
public enum Isolation {
    /** A network namespace for each node. Requires Linux and root. */
    NAMESPACES,
    /** A TCP proxy between each pair of nodes. Requires no privileges. */
    PROXY,
    /** Namespaces where they are permitted, else proxies. */
    AUTO;

    /** Its name on the command line. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Looks up a method by its id. */
    public static Optional<Isolation> of(String id) {
        return Arrays.stream(values()).filter(each -> each.id().equals(id)).findFirst();
    }

    /**
     * Creates the network.
     *
     * @param ids the nodes' ids
     * @param folder a directory for temporary files
     * @throws NotAvailableException if this method is unavailable on the machine
     */
    NodeNetwork open(List<String> ids, Path folder) throws NotAvailableException, IOException, InterruptedException {
        return switch (this) {
            case NAMESPACES -> NamespaceNetwork.open(ids);
            case PROXY -> ProxyNetwork.open(ids, folder);
            case AUTO -> {
                try {
                    yield NamespaceNetwork.open(ids);
                } catch (NotAvailableException e) {
                    yield ProxyNetwork.open(ids, folder);
                }
            }
        };
    }
}
