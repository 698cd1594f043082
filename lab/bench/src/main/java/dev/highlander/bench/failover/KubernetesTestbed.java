package dev.highlander.bench.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A real Kubernetes cluster started by {@code scripts/kubernetes up --nodes N}. This process must run in its network
 * namespace.
 *
 * @param script the path of {@code scripts/kubernetes}
 * @param folder the cluster's directory
 */
record KubernetesTestbed(Path script, Path folder) implements Testbed {
    /** Connects to the cluster, and fails with instructions if it is missing or unreachable. */
    static KubernetesTestbed attach(Path script, Path folder, int nodes) throws IOException {
        KubernetesTestbed testbed = new KubernetesTestbed(script, folder.toAbsolutePath());
        if (!Files.exists(folder.resolve("node-" + nodes).resolve("kubelet.pid"))) {
            throw new IOException("--kubernetes " + folder + ": expected the folder of a running cluster with " + nodes
                    + " nodes; scripts/failover starts one");
        }
        if (!Files.isSameFile(Path.of("/proc/self/ns/net"),
                Path.of("/proc/" + testbed.apiServer().pid() + "/ns/net"))) {
            throw new IOException("--kubernetes " + folder + ": not in that cluster's network namespace; put `"
                    + script + " in " + folder + "` before the command");
        }
        return testbed;
    }

    @Override
    public String name() {
        return "Kubernetes";
    }

    @Override
    public Path kubeconfig() {
        return folder.resolve("kubeconfig");
    }

    @Override
    public String imageOf(String program) throws IOException, InterruptedException {
        String image = program + ":local";
        Processes.run(List.of(script.toString(), "load-program", folder.toString(), image, program), "");
        return image;
    }

    @Override
    public String imageOf(Program program) throws IOException, InterruptedException {
        String image = "hostile-" + program.id() + ":local";
        Processes.run(Stream
                .concat(Stream.of(script.toString(), "load-files", folder.toString(), image, program.stopSignal()),
                        program.files().stream())
                .toList(), "");
        return image;
    }

    @Override
    public ProcessHandle apiServer() throws IOException {
        return process(folder.resolve("apiserver.pid"));
    }

    @Override
    public Undo killApiServer() throws IOException, InterruptedException {
        Processes.run(List.of(script.toString(), "kill-api", folder.toString()), "");
        return Processes.undoAtExit(() -> Processes.run(List.of(script.toString(), "boot-api", folder.toString()), ""));
    }

    @Override
    public ProcessHandle kubelet(String node) throws IOException {
        return process(folder.resolve(node).resolve("kubelet.pid"));
    }

    @Override
    public Undo cutOff(String node, List<String> pods) throws IOException, InterruptedException {
        run("cut", node);
        return Processes.undoAtExit(() -> run("reconnect", node));
    }

    @Override
    public Undo kill(String node, List<String> pods) throws IOException, InterruptedException {
        run("kill", node);
        return Processes.undoAtExit(() -> run("boot", node));
    }

    @Override
    public Optional<Path> etcdctl() {
        return Optional.of(folder.resolve("programs/etcdctl")).filter(Files::isExecutable);
    }

    @Override
    public void close() {
        // The benchmark did not start the cluster, so it leaves it running.
    }

    private void run(String verb, String node) throws IOException, InterruptedException {
        Processes.run(List.of(script.toString(), verb, folder.toString(), node), "");
    }

    private static ProcessHandle process(Path pidFile) throws IOException {
        return ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()))
                .orElseThrow(() -> new IOException("the process of " + pidFile + " has ended"));
    }
}
