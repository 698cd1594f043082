package dev.highlander.bench.failover;

import dev.highlander.bench.election.AtExit;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A testbed on {@code highlander up --nodes N}. Its nodes share the host's network, so a partition is simulated by
 * pausing the node's process and its pods' agents.
 */
final class UpTestbed implements Testbed {
    private static final Logger LOG = LoggerFactory.getLogger(UpTestbed.class);
    private static final Duration SHUTDOWN = Duration.ofSeconds(90);

    private final Child up;
    private final Path data;
    private final AtExit.Pending ending;

    private UpTestbed(Child up, Path data) {
        this.up = up;
        this.data = data;
        this.ending = AtExit.add(this::stop);
    }

    static UpTestbed start(Path folder, Path config, int nodes, Witness witness)
            throws IOException, ElectionException, InterruptedException {
        Path data = folder.resolve("up");
        Path log = folder.resolve("up.log");
        Child up = Child.start("up",
                Processes.highlander(
                        List.of("up", "--data-dir", data.toString(), "--config", config.toString(), "--nodes",
                                Integer.toString(nodes), "--controllers", "0", "--runtime", "process", "--api-port",
                                "0", "--port",
                                "0")),
                log);
        UpTestbed testbed = new UpTestbed(up, data);
        witness.await("highlander up",
                () -> !up.isAlive() || testbed.part("/node-" + nodes + ".kubeconfig").isPresent());
        if (!up.isAlive()) {
            throw new ElectionException("highlander up has ended" + up.lastWords(), null);
        }
        return testbed;
    }

    @Override
    public String name() {
        return "highlander up";
    }

    @Override
    public Path kubeconfig() {
        return data.resolve("kubeconfig");
    }

    @Override
    public String imageOf(String program) {
        return Witness.NO_IMAGE;
    }

    @Override
    public String imageOf(Program program) throws IOException {
        throw new IOException("the program " + program.id() + " needs real containers; run it with scripts/failover");
    }

    @Override
    public ProcessHandle apiServer() throws IOException {
        return part("\napiserver").orElseThrow(() -> new IOException("highlander up has no API server process"));
    }

    /** Pauses the API server and kills it only when the fault ends, because {@code up} restarts it within a second. */
    @Override
    public Undo killApiServer() throws IOException, InterruptedException {
        ProcessHandle server = apiServer();
        Undo thaw = Processes.freeze(List.of(server));
        return () -> {
            server.destroyForcibly();
            server.onExit().join();
            thaw.run();
        };
    }

    @Override
    public ProcessHandle kubelet(String node) throws IOException {
        return part("/" + node + ".kubeconfig")
                .orElseThrow(() -> new IOException("highlander up has no process for " + node));
    }

    @Override
    public Undo cutOff(String node, List<String> pods) throws IOException, InterruptedException {
        return Processes.freeze(Stream.concat(Stream.of(kubelet(node)), Processes.agentsOf(pods).stream()).toList());
    }

    /** The node's process is frozen at first, and killed at the end of the fault, because {@code up} restarts it within a second. */
    @Override
    public Undo kill(String node, List<String> pods) throws IOException, InterruptedException {
        ProcessHandle kubelet = kubelet(node);
        List<ProcessHandle> processes = Stream
                .of(Processes.watchdogsOf(pods), Processes.agentsOf(pods), Processes.programsOf(pods))
                .flatMap(List::stream).toList();
        Undo thaw = Processes.freeze(List.of(kubelet));
        processes.forEach(ProcessHandle::destroyForcibly);
        return () -> {
            kubelet.destroyForcibly();
            kubelet.onExit().join();
            thaw.run();
        };
    }

    @Override
    public Optional<Path> etcdctl() {
        return Optional.empty();
    }

    @Override
    public void close() {
        if (ending.cancel()) {
            stop();
        }
    }

    /** Pods outlive a node that is killed, so the nodes are given time to end them. */
    private void stop() {
        if (!up.terminate(SHUTDOWN)) {
            LOG.warn("event=up-did-not-stop data={}", data);
        }
        up.close();
    }

    private Optional<ProcessHandle> part(String endOfArgument) {
        return ProcessHandle.of(up.pid()).stream().flatMap(ProcessHandle::children)
                .filter(child -> Processes.read(child, "cmdline").contains(endOfArgument + "\n")).findFirst();
    }
}
