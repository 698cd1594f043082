package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.pressure.Reserve;
import dev.highlander.controlplane.node.pressure.Signal;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The node agent, Highlander's kubelet: registers the Node, renews its Lease, runs the pods bound to it, and reports
 * their status.
 *
 * <p>It is an ordinary API client, in the server's JVM or elsewhere. All container state comes from the runtime, so
 * after a crash or {@link #close()} the next agent on the same directory adopts the running containers. Thread-safe.
 */
public final class NodeAgent implements AutoCloseable {
    private final AgentParts parts;

    private NodeAgent(AgentParts parts) {
        this.parts = parts;
    }

    /** Returns this machine's available and total memory, and the same of a directory's file system, as an agent measures them. */
    public static Map<Signal, Reserve> reserves(Path directory) throws IOException {
        return new MachineFacts(directory).reserves();
    }

    /**
     * Starts an agent in the background. It retries while the API server is unreachable.
     *
     * @param client the caller closes it
     * @param runtime runs the containers; the caller closes it after the agent
     * @param clock the wall clock for statuses
     * @param time the monotonic clock for delays
     * @throws IOException if the node's directory is unusable
     */
    public static NodeAgent start(KubernetesClient client, ContainerRuntime runtime, NodeOptions options,
            InstantSource clock,
            TimeSource time) throws IOException {
        return start(client, runtime, options, _ -> false, clock, time);
    }

    /**
     * The same, but starts no container of a pod while {@code held} is true of it. That costs the pod no restart.
     *
     * @param held asked repeatedly about each pod that has no running container; must not block
     */
    public static NodeAgent start(KubernetesClient client, ContainerRuntime runtime, NodeOptions options,
            Predicate<Pod> held, InstantSource clock, TimeSource time) throws IOException {
        return new NodeAgent(AgentParts.start(client, runtime, options, held, clock, time));
    }

    /**
     * Waits until the API server knows of each program that has ended while no agent ran.
     *
     * @param hopeless ends the wait early, as when the store refuses writes
     * @return false if some status is still outdated
     */
    public boolean awaitReportedEnds(Duration timeout, BooleanSupplier hopeless) throws InterruptedException {
        return parts.awaitReportedEnds(timeout, hopeless);
    }

    /** Provides the containers' logs. */
    public PodLogs logs() {
        return parts.logs();
    }

    /** Provides exec, attach and port forwarding. */
    public PodStreams streams() {
        return parts.streams();
    }

    /** Provides the containers' resource usage. */
    public NodeUsage usage() {
        return parts.usage();
    }

    /** The pods whose programs have {@code failover}, and would be stopped a few seconds after this process. */
    public Set<PodUid> podsWithLocks() {
        return parts.podsWithLocks();
    }

    /** Starts and restarts no container from now on, because a drain is about to follow. */
    public void prepareDrain() {
        parts.stopDeciding();
    }

    /**
     * Terminates all containers gracefully, reports their status, and closes the agent. The pods stay bound, and the
     * next agent restarts them without counting a crash.
     *
     * @param grace the time limit, after which remaining containers are killed
     */
    public void drain(ShutdownGrace grace) throws InterruptedException {
        drain(grace, _ -> {}, new CompletableFuture<>());
    }

    /**
     * Drains the node with progress reports.
     *
     * @param progress periodically receives a line that lists the pods still running
     * @param forced kills the remaining containers when it completes
     */
    public void drain(ShutdownGrace grace, Consumer<String> progress, CompletionStage<?> forced)
            throws InterruptedException {
        parts.announceShutdown();
        parts.drain(_ -> true, grace, progress, forced);
        close();
    }

    /**
     * Drains only some pods, each within its own grace period, and leaves the others running. If any is drained, the node
     * reports its shutdown, so that the replacement goes to another node.
     */
    public void drainOnly(Predicate<ObservedPod> selected, Consumer<String> progress, CompletionStage<?> forced)
            throws InterruptedException {
        if (parts.mayRunAny(selected)) {
            parts.announceShutdown();
        }
        parts.drain(selected, ShutdownGrace.UNLIMITED, progress, forced);
        close();
    }

    /** Drains the node, reserving the default share of the time for critical pods. */
    public void drain(Duration total) throws InterruptedException {
        drain(ShutdownGrace.within(total));
    }

    /** Stops the agent. Containers keep running if the runtime supports that. Idempotent. */
    @Override
    public void close() {
        parts.close();
    }
}
