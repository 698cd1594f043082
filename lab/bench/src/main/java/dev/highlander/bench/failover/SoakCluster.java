package dev.highlander.bench.failover;

import dev.highlander.host.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Installs, updates and removes a soak test's controllers and workloads with Helm and kubectl.
 *
 * <p>One controller and one workload run on a node that is spared from faults, because leaks show only in long-lived
 * processes. That node is cordoned, so that all other pods remain exposed to the faults.
 */
final class SoakCluster {
    static final String SPARED_NODE = "node-3";
    static final List<String> NODES = List.of("node-1", "node-2", SPARED_NODE);
    private static final String TIMEOUT = "--timeout=5m";
    private static final String APART = """
            affinity={"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
            {"topologyKey":"kubernetes.io/hostname","labelSelector":{"matchLabels":{"app":"k8-highlander"}}}]}}""";

    private final Path home;
    private final Path folder;
    private final ClusterView view;
    private final Witness witness;
    private final String image;
    private final String token = UUID.randomUUID().toString();
    private int updates;

    /**
     * Installs nothing yet.
     *
     * @param home the project's root
     * @param folder for the chart, the tools and their files
     */
    SoakCluster(Path home, KubernetesTestbed testbed, ClusterView view, Witness witness, Path folder)
            throws IOException, InterruptedException {
        this.home = home;
        this.folder = folder;
        this.view = view;
        this.witness = witness;
        this.image = testbed.imageOf("bash");
        Path bin = Files.createDirectories(folder.resolve("bin"));
        writeTool("highlander", Processes.highlander(List.of()));
        for (String tool : List.of("helm", "kubectl")) {
            writeTool(tool, List.of("env", "PATH=" + bin + ":" + System.getenv("PATH"), "NO_PROXY=*", "no_proxy=*",
                    "KUBECONFIG=" + testbed.kubeconfig(), "HELM_DATA_HOME=" + folder.resolve("helm"),
                    testbed.folder().resolve("programs").resolve(tool).toString(), "--namespace=" + view.namespace()));
        }
    }

    /** The token of the controllers' consoles. */
    String token() {
        return token;
    }

    /** The last word of the command in a workload's current pods. */
    String revision(SoakWorkload workload) {
        return workload.revision(Integer.toString(updates));
    }

    /** Starts two controllers, one of them on the spared node. */
    void installControllers() throws IOException, InterruptedException {
        view.create("apiVersion: v1\nkind: Secret\nmetadata: {name: console}\nstringData: {read: %s, operate: %s}"
                .formatted(UUID.randomUUID(), token));
        NODES.forEach(node -> view.cordon(node, node.equals(NODES.getFirst())));
        run("helm", "install", view.namespace(), home.resolve("deploy/helm/k8-highlander").toString(), "--wait",
                TIMEOUT, "--set-json", APART, "--set",
                "tenant=%1$s,namespace=%1$s,console.existingSecret=console".formatted(view.namespace()));
        NODES.forEach(node -> view.cordon(node, node.equals(SPARED_NODE)));
    }

    void installWorkloads() throws IOException, InterruptedException {
        Path templates = Files.createDirectories(folder.resolve("chart/templates"));
        Files.writeString(templates.resolveSibling("Chart.yaml"), "{apiVersion: v2, name: chart, version: 1.0.0}\n");
        Files.writeString(templates.resolve("workloads.yaml"), manifests(true, "{{ .Values.updates }}"));
        run("helm", "plugin", "install", home.resolve("deploy/inject/helm").toString());
        apply();
    }

    /** Changes the pod template of every workload but the steady one. */
    void update() throws IOException, InterruptedException {
        updates++;
        apply();
    }

    void drain(String node) throws IOException, InterruptedException {
        run("kubectl", "drain", node, "--ignore-daemonsets", "--delete-emptydir-data", TIMEOUT);
    }

    /** Saves the namespace's objects, events and logs. */
    void dump() throws IOException, InterruptedException {
        run("kubectl", "cluster-info", "dump", "--output-directory=" + folder.resolve("dump"));
        Files.writeString(folder.resolve("dump/workloads.yaml"),
                run("kubectl", "get", "wlp,wlc,wls,wlper,wlrec,jobs,leases", "--output=yaml"));
    }

    void uninstall() throws IOException, InterruptedException {
        run("helm", "uninstall", SoakWorkload.CHART.id());
        run("kubectl", "delete", "wlp,wlc,wls,wlper", "--all", TIMEOUT);
        run("helm", "uninstall", view.namespace());
        view.cordon(SPARED_NODE, false);
    }

    private void apply() throws IOException, InterruptedException {
        Processes.run(List.of(folder.resolve("bin/kubectl").toString(), "apply", "--filename=-"),
                manifests(false, Integer.toString(updates)));
        run("helm", "upgrade", "--install", SoakWorkload.CHART.id(), folder.resolve("chart").toString(), "--set",
                "updates=" + updates, "--post-renderer", "highlander", "--post-renderer-args", "inject");
    }

    private String manifests(boolean ofChart, String revision) {
        return Stream.of(SoakWorkload.values()).filter(workload -> workload.isInChart() == ofChart)
                .map(workload -> workload.manifest(witness, image, revision)).collect(Collectors.joining("---\n"));
    }

    private String run(String tool, String... arguments) throws IOException, InterruptedException {
        return Processes.run(
                Stream.concat(Stream.of(folder.resolve("bin").resolve(tool).toString()), Stream.of(arguments)).toList(),
                "");
    }

    private void writeTool(String name, List<String> command) throws IOException {
        Path file = Files.writeString(folder.resolve("bin").resolve(name),
                command.stream().map(ShellWords::quote)
                        .collect(Collectors.joining(" ", "#!/bin/sh\nexec ", " \"$@\"\n")));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
