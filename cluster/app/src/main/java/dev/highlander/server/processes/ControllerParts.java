package dev.highlander.server.processes;

import dev.highlander.app.cli.data.PrivateFiles;
import dev.highlander.app.controller.config.ReloadSocket;
import dev.highlander.app.controller.console.ConsoleEntrance;
import dev.highlander.pki.ClusterPki;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.server.keys.Renewals;
import dev.highlander.server.processes.ChildProcesses.Part;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The singleton controller processes of {@code up --controllers N}. Three or more elect a leader by Raft. Two use a
 * Lease, because a Raft group of two tolerates no failure. Flags may select another store.
 */
public final class ControllerParts {
    /** Long enough to observe the failover. */
    private static final Duration RESTART_DELAY = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final int MIN_RAFT_MEMBERS = 3;

    private final HighlanderConfig config;
    private final Optional<Path> file;
    private final Path kubeconfig;
    private final ControllerGroup group;

    /**
     * Describes identical controllers.
     *
     * @param config their configuration; the consoles get consecutive ports, starting at the configured one
     * @param file the configuration file, if any
     * @param kubeconfig the cluster's kubeconfig
     */
    public ControllerParts(HighlanderConfig config, Optional<Path> file, Path kubeconfig, ControllerGroup group) {
        this.config = config;
        this.file = file;
        this.kubeconfig = kubeconfig;
        this.group = group;
    }

    /**
     * Returns the processes to start.
     *
     * @param folder the directory for their Raft logs and peer certificates
     * @param renewals renews those certificates
     * @throws IOException if a file cannot be written
     */
    public List<Part> of(Path folder, Renewals renewals, InstantSource clock) throws IOException {
        int count = group.count();
        List<Integer> consoles = config.port() == 0
                ? FreePorts.find(count)
                : IntStream.range(config.port(), config.port() + count).boxed().toList();
        if (count >= MIN_RAFT_MEMBERS && !group.usesConfiguredStore()) {
            return byRaft(consoles, folder, renewals, clock);
        }
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            parts.add(part(i, consoles.get(i), folder,
                    group.usesConfiguredStore() ? List.of() : List.of("--storage-type", "lease")));
        }
        return parts;
    }

    private List<Part> byRaft(List<Integer> consoles, Path folder, Renewals renewals, InstantSource clock)
            throws IOException {
        int count = consoles.size();
        ClusterPki pki = ClusterPki.open(folder.resolve("pki"), List.of(), clock);
        List<Integer> ports = ports(folder.resolve("ports"), count);
        String peers = IntStream.range(0, count).mapToObj(i -> id(i) + "=127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Path own = folder.resolve(id(i));
            String id = id(i);
            renewals.add(() -> pki.peer(own.resolve("tls"), id, List.of("127.0.0.1")));
            parts.add(part(i, consoles.get(i), folder,
                    List.of("--storage-type", "raft", "--raft-members", peers, "--raft-bind", "127.0.0.1",
                            "--raft-tls-dir", own.resolve("tls").toString(), "--raft-data-dir",
                            own.resolve("log").toString())));
        }
        // The default configuration of "highlander raft".
        renewals.add(() -> pki.peer(folder.resolve("admin"), "admin", List.of("127.0.0.1")));
        Files.writeString(folder.resolve("raft.yaml"), """
                tenant: %s
                storageType: raft
                raft:
                  members: "%s"
                  tlsDir: "%s"
                """.formatted(config.tenant(), peers, folder.resolve("admin")));
        return parts;
    }

    private static String id(int index) {
        return "controller-" + (index + 1);
    }

    private Part part(int index, int port, Path folder, List<String> ownership) {
        List<String> arguments = new ArrayList<>(List.of("controller", "--id", id(index), "--tenant", config.tenant(),
                "--namespace", config.namespace(), "--port", Integer.toString(port), "--kubeconfig",
                kubeconfig.toString(), "--all-namespaces=true"));
        if (!config.prune()) {
            arguments.add("--prune=false");
        }
        arguments.add("--up-socket=" + folder.resolveSibling(ReloadSocket.FOLDER).resolve(id(index)));
        arguments.addAll(ownership);
        arguments.addAll(ConsoleEntrance.flags(config.console()));
        file.ifPresent(path -> arguments.addAll(List.of("--config", path.toString())));
        return new Part(id(index), ConsoleEntrance.url(config.console(), port), arguments, false, RESTART_DELAY,
                STOP_TIMEOUT,
                group.environment());
    }

    /** The ports are persisted, because the Raft logs record the members' addresses. */
    private static List<Integer> ports(Path file, int count) throws IOException {
        if (Files.exists(file)) {
            List<Integer> kept = Files.readAllLines(file).stream().map(Integer::valueOf).toList();
            if (kept.size() == count) {
                return kept;
            }
            throw new IOException(file + ": the data directory was made for --controllers " + kept.size()
                    + ", not " + count + "; choose another with --data-dir");
        }
        List<Integer> ports = FreePorts.find(count);
        String lines = ports.stream().map(port -> port + "\n").collect(Collectors.joining());
        PrivateFiles.replace(file, lines.getBytes(StandardCharsets.US_ASCII));
        return ports;
    }
}
