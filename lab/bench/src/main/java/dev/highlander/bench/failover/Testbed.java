package dev.highlander.bench.failover;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A cluster on this machine with the nodes {@code node-1}, {@code node-2}, …, and no Highlander controller. */
sealed interface Testbed extends AutoCloseable permits UpTestbed, KubernetesTestbed {
    String name();

    Path kubeconfig();

    /** The name of an image that holds a program of this machine. */
    String imageOf(String program) throws IOException, InterruptedException;

    /** The name of an image that holds a hostile program, and has its stop signal. */
    String imageOf(Program program) throws IOException, InterruptedException;

    ProcessHandle apiServer() throws IOException;

    /** Kills the API server and its store, until the result is undone. */
    Undo killApiServer() throws IOException, InterruptedException;

    ProcessHandle kubelet(String node) throws IOException;

    /**
     * Partitions a node, whose programs keep running.
     *
     * @param pods the UIDs of its pods
     */
    Undo cutOff(String node, List<String> pods) throws IOException, InterruptedException;

    /** Takes a node down, and kills its pods. */
    Undo kill(String node, List<String> pods) throws IOException, InterruptedException;

    /** An {@code etcdctl} that reaches an etcd without options. */
    Optional<Path> etcdctl();

    @Override
    void close();
}
