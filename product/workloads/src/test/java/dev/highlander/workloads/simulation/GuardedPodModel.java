package dev.highlander.workloads.simulation;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.agent.SimulatedAgent;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A pod with the real agent beside a {@link GateModel}, and its kubelet's readiness probe. */
final class GuardedPodModel extends PodModel {
    private static final long PROBE_PERIOD = 5_000;
    private static final long PROBE_FAILS_AFTER = 30_000;

    final PodObject object;
    final Container sidecar = new Container();
    GateModel gate = new GateModel(this);
    private final Map<String, Holder.Memory> memory = new HashMap<>();
    private Optional<SimulatedAgent> agent = Optional.empty();
    private Path folder;
    private String readyGate = "";
    private long probePassedAt = Cluster.NEVER;

    GuardedPodModel(Cluster cluster, ControlPlane.Replica replica, PodTemplateSpec template) {
        super(cluster, replica);
        this.object = new PodObject(this, template);
        this.folder = cluster.folder.resolve(name);
    }

    void killAgent() {
        sidecar.exit();
        agent = Optional.empty();
    }

    /** Whether its agent could take the lease now, and its program would start. */
    boolean standsBy() {
        return !deleted && gate.waits() && sidecar.running && node().reachesApi();
    }

    boolean isStarting() {
        return runs() && gate.age() < cluster.shape.startSeconds() * 1000L;
    }

    @Override
    boolean runs() {
        return gate.runs();
    }

    /** With standbys, only a pod that has the holder's label gets traffic. */
    @Override
    boolean isUp() {
        return runs() && !isStarting() && (!cluster.shape.standby() || object.isLabelled());
    }

    @Override
    boolean hasContainers() {
        return main.running || sidecar.running;
    }

    @Override
    void startContainers() {
        try {
            if (sidecar.start()) {
                Files.writeString(Files.createDirectories(folder).resolve("started"), "");
                agent = Optional.of(new SimulatedAgent(new SimulatedAgent.Host(object.environment(), this::send,
                        lease -> cluster.leaseFrom(node(), lease), cluster.networkFrom(node()), gate,
                        folder,
                        file -> memory.computeIfAbsent(file, _ -> new Memory()), node().bootId, cluster::unique,
                        cluster,
                        cluster.clock, line -> cluster.log(name + ": " + line)),
                        Witness.agentId(cluster.unique())));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (main.start()) {
            gate.start();
        }
    }

    @Override
    void stopContainers() {
        if (main.running) {
            gate.terminate();
        } else if (agent.filter(SimulatedAgent::terminate).isPresent()) {
            killAgent();
        }
    }

    @Override
    void run() {
        if (main.running) {
            gate.tick();
        }
        if (node().kubeletRuns()) {
            probe();
        }
        if (node().reachesApi()) {
            agent.ifPresent(process -> process.announce(Optional.of(cluster.lease())));
        }
        agent.ifPresent(SimulatedAgent::tick);
        if (node().connected) {
            object.report(sidecar.running && cluster.now() - probePassedAt < PROBE_FAILS_AFTER);
        }
    }

    @Override
    void crash() {
        gate.kill();
    }

    /** The memory volumes are lost. */
    @Override
    void losePower() {
        gate.kill();
        super.losePower();
        sidecar.losePower();
        agent = Optional.empty();
        gate = new GateModel(this);
        memory.clear();
        folder = cluster.folder.resolve(name + "-" + cluster.unique());
    }

    @Override
    void changed(String event) {
        super.changed(event);
        object.update();
    }

    @Override
    void markUnready() {
        object.markUnready();
    }

    @Override
    long toleration() {
        return cluster.mistake == Mistake.SHORT_TOLERATIONS_WHEN_PINNED && replica.placement == Shape.Placement.PINNED
                ? Shape.LEASE.toMillis()
                : object.spec().getTolerations().stream().mapToLong(each -> each.getTolerationSeconds() * 1000).min()
                        .orElse(DEFAULT_TOLERATION);
    }

    @Override
    boolean isGated() {
        return !object.spec().getSchedulingGates().isEmpty();
    }

    @Override
    boolean avoids(Machine node) {
        return cluster.markers.stream().anyMatch(marker -> marker.getSpec().getNodeName().equals(node.name))
                || Stream.ofNullable(object.spec().getAffinity())
                        .flatMap(affinity -> affinity.getNodeAffinity()
                                .getPreferredDuringSchedulingIgnoredDuringExecution().stream())
                        .flatMap(term -> term.getPreference().getMatchFields().stream())
                        .anyMatch(rule -> rule.getValues().contains(node.name));
    }

    @Override
    Optional<Promises> promises() {
        return agent.map(SimulatedAgent::promises);
    }

    /** As {@code probe.c}: a standby is ready unless its agent objects, and the agent learns when the program first is. */
    private void probe() {
        boolean ready = runs() && !isStarting();
        if (ready && cluster.shape.standby() && !readyGate.equals(gate.id())) {
            readyGate = gate.id();
            try {
                Files.writeString(folder.resolve("ready"), readyGate);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        if (!main.running) {
            probePassedAt = Cluster.NEVER;
        } else if (cluster.now() % PROBE_PERIOD == 0
                && (cluster.shape.standby()
                        ? (ready || gate.waits()) && !Files.exists(folder.resolve("unready"))
                        : ready)) {
            probePassedAt = cluster.now();
        }
    }

    private KubernetesApi.Response send(String method, String path, String body) throws IOException {
        node().connect();
        if (path.startsWith("/apis/apps/")) {
            return new KubernetesApi.Response(200, object.deployment());
        }
        int query = path.indexOf('?');
        PodObject target = cluster.guarded(path.substring(path.lastIndexOf('/') + 1, query < 0 ? path.length() : query))
                .filter(pod -> !pod.removed).map(pod -> pod.object).orElse(null);
        if (target == null) {
            return new KubernetesApi.Response(404, "");
        }
        if (method.equals("PATCH") && cluster.webhookOutages > 0) {
            return new KubernetesApi.Response(500, "");
        }
        if (method.equals("PATCH") && !path.endsWith("dryRun=All")) {
            target.label(Json.flatten(body).containsValue(PodLayout.HOLDER));
        }
        return new KubernetesApi.Response(200, target.json());
    }

    private static final class Memory implements Holder.Memory {
        private String saved = "";

        @Override
        public String load() {
            return saved;
        }

        @Override
        public void save(String text) {
            saved = text;
        }
    }
}
