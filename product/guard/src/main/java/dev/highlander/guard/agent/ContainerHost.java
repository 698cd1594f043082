package dev.highlander.guard.agent;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.witness.Datagrams;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** The volumes and the network of the agent's container. */
final class ContainerHost implements AgentHost {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    /** Only the other pods of its workload and the leader connect to an agent. */
    private static final int WITNESS_CONNECTIONS = 32;

    private final String address;
    private final PodFiles files;
    private final TimeSource time;
    private final Consumer<String> log;

    ContainerHost(String address, PodFiles files, TimeSource time, Consumer<String> log) {
        this.address = address;
        this.files = files;
        this.time = time;
        this.log = log;
    }

    @Override
    public Gate mainGate() {
        return files.mainGate();
    }

    @Override
    public Gate gate(GuardedContainer container) {
        return container.files(files.mainGate());
    }

    @Override
    public ProbeFiles probeFiles() {
        return new ProbeFiles(files.grantVolume(), files.statusVolume());
    }

    @Override
    public InboundCheck inboundCheck() {
        return new InboundCheck(InboundCheck::connect);
    }

    @Override
    public Holder.Memory memory(String name) {
        return new MemoryFile(files.grantVolume().resolve(name));
    }

    @Override
    public String newClaim() {
        return UUID.randomUUID().toString();
    }

    @Override
    public String newKey() {
        return Datagrams.random();
    }

    @Override
    public String bootId() throws IOException {
        return Files.isReadable(BOOT_ID) ? Files.readString(BOOT_ID).strip() : "";
    }

    @Override
    public Network network() {
        return UdpNetwork.keepingSockets();
    }

    @Override
    public Optional<Promises> listenAsWitness(LeaseRecord.Candidate me) {
        try {
            WitnessServer server = WitnessServer.bind(InetAddress.ofLiteral(address), WitnessServer.PORT,
                    WITNESS_CONNECTIONS);
            Promises witness = new Promises(
                    new Witness(me.name(), me.podUid(), Witness.agentId(Datagrams.random()), server.host(),
                            server.port(), me.node(),
                            ""),
                    time);
            server.start(witness, e -> log.accept("cannot respond as a witness error=\"" + e.getMessage() + "\""));
            return Optional.of(witness);
        } catch (IOException | IllegalArgumentException e) {
            log.accept("cannot listen as a witness address=\"" + address + "\" error=\"" + e.getMessage() + "\"");
            return Optional.empty();
        }
    }
}
