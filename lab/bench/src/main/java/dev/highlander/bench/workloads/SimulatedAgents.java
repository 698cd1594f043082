package dev.highlander.bench.workloads;

import dev.highlander.guard.agent.Agent;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.guard.Switchover;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/**
 * Runs the guard's real agent, with a {@link SimulatedGate}, for each guarded pod that a simulated node reports as running. The agents do not watch their
 * Leases, so they learn of a change only when they next read. They share a few connections, as a thousand TLS clients would take the CPUs that the
 * cluster needs. Thread-safe.
 */
final class SimulatedAgents implements ResourceEventHandler<Pod>, AutoCloseable {
    private static final int CONNECTIONS = 32;

    private final Semaphore connections = new Semaphore(CONNECTIONS, true);
    private final KubernetesApi api;
    private final TimeSource time;
    private final InstantSource clock;
    private final Set<String> partitioned = ConcurrentHashMap.newKeySet();
    /** By the pod's uid, also after the pod has gone. */
    private final Map<String, Started> agents = new ConcurrentHashMap<>();

    private record Started(String lease, SimulatedGate gate, Thread thread) {}

    SimulatedAgents(KubernetesApi api, TimeSource time, InstantSource clock) {
        this.api = api;
        this.time = time;
        this.clock = clock;
    }

    /** From now on no request from these nodes arrives. Their programs run on until their deadlines. */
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

    private KubernetesApi.Response send(String method, String path, String body) throws IOException {
        try {
            connections.acquire();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        try {
            return api.send(method, path, body);
        } finally {
            connections.release();
        }
    }

    private Started start(Pod pod) {
        String name = pod.getMetadata().getName();
        String node = pod.getSpec().getNodeName();
        String lease = GuardedPod.lease(pod).orElseThrow();
        Duration duration = GuardedPod.leaseDuration(pod).orElseThrow();
        KubernetesApi network = (method, path, body) -> {
            if (partitioned.contains(node)) {
                throw new IOException("node " + node + " is partitioned");
            }
            return send(method, path, body);
        };
        SimulatedGate gate = new SimulatedGate(node, time);
        Agent agent = new Agent(gate,
                new KubernetesGuardLease(new RemoteLeaseObject(network, pod.getMetadata().getNamespace(), lease),
                        new LeaseRecord.Candidate(name, pod.getMetadata().getUid(), node, duration), "", time, clock),
                duration, Duration.ZERO, time, new Agent.Listener() {});
        return new Started(lease, gate, Thread.ofVirtual().name("agent-" + name).start(() -> {
            try {
                while (true) {
                    Thread.sleep(agent.step());
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt(); // the pod has gone
            }
        }));
    }
}
