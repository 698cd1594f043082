package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodAgent;
import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.lease.KubernetesApi;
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

/** One start of an agent's container: the real {@link AgentParts}, with a turn for each of {@link PodAgent}'s threads in a {@link #tick}. */
public final class SimulatedAgent implements Agent.Listener, AgentHost {
    private final Host host;
    private final Duration duration;
    private final Promises promises;
    private final AgentParts parts;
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

    public SimulatedAgent(Host host, String witnessId) throws IOException {
        String name = host.get(Variable.POD_NAME);
        String namespace = host.get(Variable.POD_NAMESPACE);
        String leaseName = host.get(Variable.GUARD_LEASE);
        LeaseObject object = host.leases.apply(leaseName);
        this.host = host;
        this.duration = Duration.ofMillis(Long.parseLong(host.get(Variable.GUARD_LEASE_MILLIS)));
        this.qualifiedName = namespace + "/" + leaseName;
        this.promises = new Promises(
                new Witness(name, name, witnessId, /* host= */ name, 1,
                        /* node= */ host.get(Variable.NODE_NAME), ""),
                host.time);
        this.parts = new AgentParts(host.environment,
                new AgentParts.ApiServer(host.api, host.api, host.api, host.api, watching(object), object, host.leases),
                this, Optional.empty(), this, host.time, host.clock, host.log);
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
        attempt(parts::keepGates);
        // A step that has asked the witnesses leaves the renewal to the next.
        if (parts.agent.step().toMillis() < 100) {
            Duration _ = parts.agent.step();
        }
        if (now >= updateAt || parts.role.hasProgressed()) {
            updateAt = now + duration.toNanos() / 3;
            attempt(parts::labelPod);
            attempt(parts::keepPod);
        }
        if (now >= maintainAt || parts.witnesses.needsMaintenance()) {
            maintainAt = now + duration.toNanos() / 6;
            attempt(parts.witnesses::maintain);
        }
    }

    /** After SIGTERM. Returns whether it exits. */
    public boolean terminate() {
        parts.gates.terminate();
        tick();
        return parts.agent.idle();
    }

    @Override
    public void acquired(long epoch) {
        host.log.accept("acquired the lease");
        parts.role.acquired(epoch);
        updateAt = 0;
    }

    @Override
    public void ended(long epoch, String reason) {
        host.log.accept("no longer holds the lease: " + reason);
        parts.role.ended();
        updateAt = 0;
    }

    @Override
    public Gate mainGate() {
        return host.gate;
    }

    @Override
    public Gate gate(GuardedContainer container) {
        return host.gate;
    }

    @Override
    public ProbeFiles probeFiles() {
        return new ProbeFiles(host.folder, host.folder);
    }

    @Override
    public InboundCheck inboundCheck() {
        return new InboundCheck((_, _) -> true);
    }

    @Override
    public Holder.Memory memory(String name) {
        return host.memory.apply(name);
    }

    @Override
    public String newClaim() {
        return host.ids.get();
    }

    @Override
    public String newKey() {
        return host.ids.get();
    }

    @Override
    public String bootId() {
        return host.bootId;
    }

    @Override
    public Network network() {
        return host.network;
    }

    @Override
    public Optional<Promises> listenAsWitness(LeaseRecord.Candidate me) {
        return Optional.of(promises);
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
