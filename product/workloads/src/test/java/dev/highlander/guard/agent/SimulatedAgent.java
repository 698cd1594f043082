package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.pod.PodGates;
import dev.highlander.guard.internal.witness.AgentWitnessing;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.internal.witness.Marker;
import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessSettings;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** One start of an agent's container: the parts of {@link PodAgent}, wired as there, with a turn for each of its threads in a {@link #tick}. */
public final class SimulatedAgent implements Agent.Listener, AgentWitnessing.Pods, MainRestarts.Evidence {
    private final Host host;
    private final LeaseRecord.Candidate me;
    private final boolean labelsHolder;
    private final OwnPod pod;
    private final PodRole role;
    private final PodWitnesses peers;
    private final AgentWitnessing witnessing;
    private final Promises promises;
    private final KubernetesGuardLease lease;
    private final PodGates gates;
    private final MainRestarts restarts;
    private final Agent agent;
    private final String qualifiedName;
    private Optional<LeaseRecord> watched = Optional.empty();
    private Optional<LeaseRecord> announced = Optional.empty();
    private long maintainAt;
    private long updateAt;
    private String error = "";

    /**
     * What the agent's pod gives it.
     *
     * @param leases by name
     * @param folder for the files that it shares with the probes
     */
    public record Host(Map<String, String> environment, KubernetesApi api, Function<String, LeaseObject> leases,
            Network network, Gate gate, Path folder, Function<String, Holder.Memory> memory, String bootId,
            Supplier<String> ids, TimeSource time, InstantSource clock, Consumer<String> log) {
        String get(Variable variable) {
            return environment.getOrDefault(variable.name(), "");
        }
    }

    public SimulatedAgent(Host host) throws IOException {
        String name = host.get(Variable.POD_NAME);
        String namespace = host.get(Variable.POD_NAMESPACE);
        String leaseName = host.get(Variable.GUARD_LEASE);
        Duration duration = Duration.ofMillis(Long.parseLong(host.get(Variable.GUARD_LEASE_MILLIS)));
        Duration tolerance = Duration.ofMillis(Long.parseLong(host.get(Variable.GUARD_OUTAGE_MILLIS)));
        LeaseObject object = host.leases.apply(leaseName);
        this.host = host;
        this.qualifiedName = namespace + "/" + leaseName;
        this.me = new LeaseRecord.Candidate(name, name, host.get(Variable.NODE_NAME), duration);
        this.labelsHolder = Boolean.parseBoolean(host.get(Variable.GUARD_LABELS_HOLDER));
        this.pod = new OwnPod(host.api, host.api, namespace, name, name, host.time);
        this.role = new PodRole(host.environment, pod, new PodRole.Apis(host.api, host.api), object, host.gate,
                new ProbeFiles(host.folder, host.folder), new InboundCheck((_, _) -> true), host.time, host.log);
        // Only for reading pods: without a tolerance it opens no socket.
        this.peers = new PodWitnesses(Map.of(), namespace, leaseName, me, "", host.api, host.time, host.log);
        this.witnessing = new AgentWitnessing(new WitnessSettings(namespace, leaseName, name, duration, tolerance),
                new AgentWitnessing.Ports(object, new Marker(host.leases.apply(PodLayout.markerName(leaseName))),
                        host.network, host.memory.apply("witnesses"), host.ids, this, host.log),
                host.time);
        this.promises = new Promises(new Witness(name, name, Witness.agentId(host.ids.get()), name, 1, me.node(), ""),
                host.time);
        witnessing.listenTo(promises);
        this.lease = new KubernetesGuardLease(watching(object), me, "", this::isEligible, witnessing, host.time,
                host.clock);
        this.gates = new PodGates(
                new PodGates.Settings(GuardedContainer.parse(""), duration, PodGates.Completion.NEVER, false),
                _ -> host.gate, host.memory.apply("claim"), host.ids, () -> false, host.time);
        this.restarts = new MainRestarts(gates, this, lease::requestEpochAbove, host.time, host.log);
        this.agent = new Agent(gates, new PodLease(lease, pod, () -> role.stopByKubelet(lease.successor()), host.time),
                duration, Duration.ZERO, host.time, this);
    }

    public Promises promises() {
        return promises;
    }

    /** The watch delivers the Lease, unless it has done so. */
    public void announce(Optional<LeaseRecord> record) {
        if (!record.equals(watched)) {
            watched = record;
            announced = record;
            promises.observe(qualifiedName, record);
        }
    }

    public void tick() {
        long now = host.time.nanos();
        attempt(() -> {
            gates.refresh();
            role.reportReadiness();
            boolean _ = restarts.step();
        });
        // A step that has asked the witnesses leaves the renewal to the next.
        if (agent.step().toMillis() < 100) {
            Duration _ = agent.step();
        }
        if (now >= updateAt || role.hasProgressed()) {
            updateAt = now + me.duration().toNanos() / 3;
            attempt(() -> role.label(lease.previousHolder()));
            attempt(this::keepPod);
        }
        if (now >= maintainAt || witnessing.needsMaintenance()) {
            maintainAt = now + me.duration().toNanos() / 6;
            attempt(() -> witnessing.maintain(Optional.of(promises.self())));
        }
    }

    /** After SIGTERM. Returns whether it exits. */
    public boolean terminate() {
        gates.terminate();
        tick();
        return agent.idle();
    }

    @Override
    public void acquired(long epoch) {
        host.log.accept("acquired the lease");
        role.acquired(epoch);
        updateAt = 0;
    }

    @Override
    public void ended(long epoch, String reason) {
        host.log.accept("no longer holds the lease: " + reason);
        role.ended();
        updateAt = 0;
    }

    @Override
    public boolean isOutOfService(String name, String uid) throws IOException {
        return peers.isOutOfService(name, uid);
    }

    @Override
    public Optional<AgentWitnessing.Location> locate() throws IOException {
        return read(me.name()).isEmpty()
                ? Optional.empty()
                : Optional.of(new AgentWitnessing.Location(me.node(), host.bootId, Duration.ofSeconds(30)));
    }

    @Override
    public Map<String, String> read(String name) throws IOException {
        return peers.read(name);
    }

    @Override
    public Optional<LeaseRecord> lease() {
        return lease.lastRecord();
    }

    @Override
    public boolean othersWait() {
        return labelsHolder || role.isCanary();
    }

    @Override
    public boolean isDeleted() throws IOException {
        return pod.isDeleted();
    }

    @Override
    public void checkTraffic() throws IOException {
        if (labelsHolder) {
            pod.tryLabel();
        }
    }

    private boolean isEligible() throws IOException {
        return role.isEligible(lease.lastRecord().orElseThrow(), lease.isFreeByPlan());
    }

    private void keepPod() throws IOException {
        if (pod.abandoned(!lease.successor().isEmpty())) {
            agent.retire();
        } else {
            role.update(gates.current().filter(claim -> claim.state() == GateStatus.State.WAITING).isPresent(),
                    witnessing.awaitsTolerance());
        }
    }

    private void attempt(RepeatedTask.Step step) {
        try {
            step.run();
        } catch (IOException e) {
            if (!error.equals(e.getMessage())) {
                error = String.valueOf(e.getMessage());
                host.log.accept(error);
            }
        }
    }

    private LeaseObject watching(LeaseObject object) {
        return new LeaseObject() {
            @Override
            public Optional<LeaseRecord> read() throws IOException {
                return object.read();
            }

            @Override
            public Optional<LeaseRecord> write(LeaseRecord record) throws IOException {
                return object.write(record);
            }

            @Override
            public Optional<String> announcedVersion() {
                Optional<String> version = announced.map(LeaseRecord::version);
                announced = Optional.empty();
                return version;
            }
        };
    }
}
