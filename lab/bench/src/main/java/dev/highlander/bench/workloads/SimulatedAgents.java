package dev.highlander.bench.workloads;

import static java.util.Objects.requireNonNull;

import dev.highlander.guard.agent.Agent;
import dev.highlander.guard.internal.api.AgentTokens;
import dev.highlander.guard.internal.api.InClusterApi;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.guard.failover.Switchover;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the guard's real agent, with a {@link SimulatedGate}, for each guarded pod that a simulated node reports as running. Each has its workload's token, and
 * connections of its own for its renewals and its watch. They neither read their pods nor use witnesses. Thread-safe.
 */
final class SimulatedAgents implements ResourceEventHandler<Pod>, AutoCloseable {
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(SimulatedAgents.class);

    private final KubernetesClient admin;
    private final Path folder;
    private final TimeSource time;
    private final InstantSource clock;
    private final Set<String> partitioned = ConcurrentHashMap.newKeySet();
    /** By the pod's uid, also after the pod has gone. */
    private final Map<String, Started> agents = new ConcurrentHashMap<>();

    private record Started(String lease, SimulatedGate gate, Thread thread) {}

    /** The client supplies the credentials, which are written below the folder, as a kubelet would. */
    SimulatedAgents(KubernetesClient admin, Path folder, TimeSource time, InstantSource clock) {
        this.admin = admin;
        this.folder = folder;
        this.time = time;
        this.clock = clock;
    }

    /** Drops all later requests from these nodes. Their programs keep running until their deadlines. */
    void partition(Set<String> nodes) {
        partitioned.addAll(nodes);
    }

    int started() {
        return agents.size();
    }

    /** Every run so far, by the name of its Lease. */
    Map<String, List<SimulatedGate.Run>> runs() {
        return agents.values().stream().collect(Collectors.groupingBy(Started::lease,
                Collectors.flatMapping(agent -> agent.gate.run().stream(), Collectors.toList())));
    }

    @Override
    public void onAdd(Pod pod) {
        if (Switchover.isAtGate(pod)) {
            agents.computeIfAbsent(pod.getMetadata().getUid(), _ -> start(pod));
        }
    }

    @Override
    public void onUpdate(Pod before, Pod after) {
        onAdd(after);
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        Started agent = agents.get(pod.getMetadata().getUid());
        if (agent != null) {
            agent.thread.interrupt();
        }
    }

    @Override
    public void close() throws InterruptedException {
        agents.values().forEach(agent -> agent.thread.interrupt());
        for (Started agent : agents.values()) {
            agent.thread.join();
        }
    }

    private Started start(Pod pod) {
        SimulatedGate gate = new SimulatedGate(pod.getSpec().getNodeName(), time);
        return new Started(GuardedPod.lease(pod).orElseThrow(), gate,
                Thread.ofVirtual().name("agent-" + pod.getMetadata().getName()).start(() -> {
                    try {
                        run(pod, gate);
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt(); // the pod has gone
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }));
    }

    private void run(Pod pod, SimulatedGate gate) throws IOException, InterruptedException {
        String node = pod.getSpec().getNodeName();
        Duration duration = GuardedPod.leaseDuration(pod).orElseThrow();
        InClusterApi api = connect(pod, duration);
        AtomicReference<Supplier<Duration>> timeout = new AtomicReference<>(() -> duration);
        KubernetesApi timed = api.within(() -> requireNonNull(timeout.get()).get());
        RemoteLeaseObject lease = new RemoteLeaseObject((method, path, body) -> {
            if (partitioned.contains(node)) {
                throw new IOException("node " + node + " is partitioned");
            }
            return timed.send(method, path, body);
        }, pod.getMetadata().getNamespace(), GuardedPod.lease(pod).orElseThrow());
        Agent agent = new Agent(gate, new KubernetesGuardLease(lease,
                new LeaseRecord.Candidate(pod.getMetadata().getName(), pod.getMetadata().getUid(), node, duration), "",
                time, clock), duration, Duration.ZERO, time, new Agent.Listener() {});
        timeout.set(agent::requestTimeout);
        AtomicBoolean ended = new AtomicBoolean();
        Thread.ofVirtual().start(() -> watch(api, lease, () -> ended.get() || partitioned.contains(node)));
        try {
            while (true) {
                Thread.sleep(agent.step());
            }
        } finally {
            ended.set(true);
            api.close();
        }
    }

    private InClusterApi connect(Pod pod, Duration duration) throws IOException, InterruptedException {
        String namespace = pod.getMetadata().getNamespace();
        String account = GuardedPod.lease(pod).orElseThrow();
        Secret secret = admin.secrets().inNamespace(namespace).withName(account).get();
        while (secret == null || !secret.getData().containsKey("token")) {
            Thread.sleep(RETRY);
            secret = admin.secrets().inNamespace(namespace).withName(account).get();
        }
        Path files = Files.createDirectories(folder.resolve(pod.getMetadata().getUid()));
        for (String key : List.of("token", "ca.crt")) {
            Files.write(files.resolve(key), Base64.getDecoder().decode(secret.getData().get(key)));
        }
        URL server = admin.getMasterUrl();
        return new InClusterApi(server.getHost(), Integer.toString(server.getPort()), files.resolve("ca.crt"),
                new AgentTokens(files.resolve("token"), files.resolve("none"), namespace, account, time), duration,
                time);
    }

    private static void watch(InClusterApi api, RemoteLeaseObject lease, BooleanSupplier ended) {
        while (!ended.getAsBoolean()) {
            try {
                api.watch(lease.watchPath(), lease::announce);
            } catch (IOException e) {
                LOG.debug("event=watch-broken reason=\"{}\"", e.getMessage());
            }
            LockSupport.parkNanos(RETRY.toNanos());
        }
    }
}
