package dev.highlander.guard.server;

import dev.highlander.guard.agent.Agent;
import dev.highlander.guard.agent.MemoryFile;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.internal.witness.AgentWitnessing;
import dev.highlander.guard.internal.witness.Datagrams;
import dev.highlander.guard.internal.witness.Marker;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.internal.witness.WitnessSettings;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Holds one Lease of a server, epoch after epoch, with the guard's {@link Agent} and witnesses. One platform thread renews it, and waits
 * for no disk and no log. Another chooses the witnesses, and reads the Lease for their offers and for a request to hand over.
 */
final class ServerLease implements Agent.Listener {
    /** A program that started on a nearly spent lease would be stopped before the next renewal. */
    private static final int LEAST_PERCENT_LEFT = 20;
    private static final Duration LONGEST_POLL = Duration.ofMillis(2500);
    /** For a request on which no running program depends, however short the lease is. */
    private static final Duration BACKGROUND_TIMEOUT = Duration.ofSeconds(5);

    private final String name;
    private final Duration duration;
    private final Path directory;
    private final LockCheck check;
    private final TimeSource time;
    private final Consumer<String> log;
    private final UdpNetwork network = UdpNetwork.keepingSockets();
    private final LeaseObject polled;
    private final AgentWitnessing witnessing;
    private final KubernetesGuardLease lease;
    private final Agent agent;
    private final Semaphore changed = new Semaphore(0);
    private final Semaphore offersChanged = new Semaphore(0);
    private final AtomicReference<Optional<String>> polledVersion = new AtomicReference<>(Optional.empty());
    private final Thread renewer;
    private final Thread selector;
    private volatile EpochDirectory epoch;
    private volatile boolean retiring;
    private volatile boolean released;

    /**
     * Goes on with the epoch that an earlier process has left in the directory, if there is one.
     *
     * @param me the server, with the holder's random id in place of a pod's uid
     * @param log must not block
     */
    ServerLease(LeaseRecord.Candidate me, Duration tolerance, Path directory, ApiConnection api, LockCheck check,
            TimeSource time, InstantSource clock, Consumer<String> log) throws IOException {
        this.name = ServerEpoch.namePrefix(me.node(), me.podUid()) + ServerEpoch.nameSuffix(me.duration(), tolerance);
        this.duration = me.duration();
        this.directory = Files.createDirectories(directory);
        this.check = check;
        this.time = time;
        this.log = line -> log.accept(line + " lease=" + name);
        String claim = claimFile().load();
        this.epoch = claim.isEmpty() ? beginEpoch() : new EpochDirectory(directory.resolve(claim), BootClock::centis);

        KubernetesApi background = api.within(BACKGROUND_TIMEOUT);
        this.polled = new RemoteLeaseObject(background, ServerEpoch.NAMESPACE, name);
        Marker marker = new Marker(
                new RemoteLeaseObject(background, ServerEpoch.NAMESPACE, PodLayout.markerName(name)));
        this.witnessing = new AgentWitnessing(
                new WitnessSettings(ServerEpoch.NAMESPACE, name, me.podUid(), duration, tolerance),
                new AgentWitnessing.Ports(polled, marker, network, new MemoryFile(directory.resolve("witnesses")),
                        Datagrams::random, (_, _) -> false, this.log),
                time);
        LeaseObject object = new CheckedObject(
                new RemoteLeaseObject(api.within(this::requestTimeout, this::whileWaiting), ServerEpoch.NAMESPACE,
                        name));
        this.lease = new KubernetesGuardLease(object, me, "", () -> true, witnessing, time, clock);
        this.agent = new Agent(new CurrentEpoch(), lease, duration, Duration.ZERO, time, this);
        this.renewer = Thread.ofPlatform().daemon().name("server-lease").unstarted(this::renew);
        this.selector = Thread.ofPlatform().daemon().name("server-lease-witnesses").unstarted(this::selectWitnesses);
    }

    void start() {
        renewer.start();
        selector.start();
    }

    /** The epoch under which a program may start now. */
    Optional<ServerGuard.Epoch> startableEpoch() {
        EpochDirectory current = epoch;
        long number = current.liveEpoch();
        if (number == 0 || current.timeLeft().compareTo(duration.multipliedBy(LEAST_PERCENT_LEFT).dividedBy(100)) < 0) {
            changed.release(); // a gate may have ended it since the last renewal
            return Optional.empty();
        }
        return Optional.of(new ServerGuard.Epoch(new ServerEpoch(name, number), current.path()));
    }

    /** Whether an epoch is this Lease's, and has not ended. Nobody can have freed its locks then. */
    boolean isLive(ServerEpoch other) {
        EpochDirectory current = epoch;
        return other.equals(new ServerEpoch(name, current.liveEpoch())) && current.timeLeft().isPositive();
    }

    /** Has the Lease released for good. The server must have no program under it. */
    void retire() {
        retiring = true;
        changed.release();
    }

    /** Stops renewing, after waiting so long for a release. Returns whether the Lease is released. */
    boolean close(Duration timeout) throws IOException, InterruptedException {
        boolean _ = renewer.join(timeout);
        renewer.interrupt();
        selector.interrupt();
        renewer.join();
        selector.join();
        network.close();
        return released;
    }

    @Override
    public void acquired(long number) {
        log.accept("holding the server's lease epoch=" + number);
    }

    @Override
    public void ended(long number, String reason) {
        log.accept("no longer holding the server's lease epoch=" + number + " reason=\"" + reason + "\"");
    }

    @Override
    public void failed(IOException failure) {
        log.accept("cannot write the server's lease; trying again error=\"" + failure.getMessage() + "\"");
    }

    @Override
    public void onWitnesses(boolean vouched) {
        log.accept(vouched
                ? "the programs run on, because witnesses vouch for the server's lease"
                : "the server's lease is written again");
    }

    @Override
    public void notVouched(IOException reason) {
        log.accept(
                "cannot keep the server's lease by its witnesses; trying again error=\"" + reason.getMessage() + "\"");
    }

    private void renew() {
        Retried turns = new Retried("keep the server's lease", log);
        while (!released && turns.runAndSleep(this::takeTurn, changed)) {
            if (witnessing.needsMaintenance()) {
                offersChanged.release();
            }
        }
    }

    private Duration takeTurn() throws IOException {
        if (retiring) {
            epoch.retire();
        } else {
            createOnce();
        }
        Duration pause = agent.step();
        if (!agent.isReleased()) {
            return retiring ? pause : Collections.max(List.of(pause, agent.quietTime()));
        }
        if (retiring) {
            released = true;
            return Duration.ZERO;
        }
        EpochDirectory ended = epoch;
        epoch = beginEpoch();
        Directories.delete(ended.path());
        return Duration.ZERO;
    }

    /** The name is new, so a Lease that is missing before its first grant has had no holder that must be waited for. */
    private void createOnce() throws IOException {
        Path created = directory.resolve("created");
        if (Files.notExists(created)) {
            boolean _ = lease.initialize();
            Files.createFile(created);
        }
    }

    private EpochDirectory beginEpoch() throws IOException {
        String claim = UUID.randomUUID().toString();
        EpochDirectory next = new EpochDirectory(directory.resolve(claim), BootClock::centis);
        claimFile().save(claim);
        return next;
    }

    private MemoryFile claimFile() {
        return new MemoryFile(directory.resolve("claim"));
    }

    private void selectWitnesses() {
        Duration renewal = duration.dividedBy(6);
        Retried turns = new Retried("choose witnesses for the server's lease", log);
        AtomicLong maintainedAt = new AtomicLong(time.nanos());
        Retried.Turn turn = () -> {
            if (witnessing.needsMaintenance() || time.since(maintainedAt.get()).compareTo(renewal) >= 0) {
                maintainedAt.set(time.nanos());
                witnessing.maintain(Optional.empty());
            }
            polledVersion.set(polled.read().map(LeaseRecord::version));
            changed.release();
            return Collections.min(List.of(renewal, LONGEST_POLL));
        };
        while (turns.runAndSleep(turn, offersChanged)) {
            // It ends with an interrupt.
        }
    }

    private Duration requestTimeout() {
        return agent.requestTimeout();
    }

    private void whileWaiting() throws IOException {
        agent.whileWaiting();
    }

    /** Is not renewed in the store while the locks are in doubt, so a program whose lock is lost ends within the outage tolerance. */
    private final class CheckedObject implements LeaseObject {
        private final LeaseObject object;
        private String markedVersion = "";

        CheckedObject(LeaseObject object) {
            this.object = object;
        }

        @Override
        public Optional<LeaseRecord> read() throws IOException {
            Optional<LeaseRecord> record = object.read();
            if (record.isPresent() && record.get().isRestored() && !record.get().version().equals(markedVersion)) {
                markedVersion = record.get().version();
                check.invalidate();
            }
            return record;
        }

        @Override
        public Optional<LeaseRecord> write(LeaseRecord record) throws IOException {
            if (!record.get(LeaseRecord.Field.HOLDER).isEmpty() && !check.isValid()) {
                throw new IOException("the locks of this server's programs have to be checked first");
            }
            return object.write(record);
        }

        @Override
        public Optional<String> announcedVersion() {
            return polledVersion.getAndSet(Optional.empty());
        }
    }

    /** To the agent, a new epoch is a gate that has replaced the last one. */
    private final class CurrentEpoch implements Gate {
        @Override
        public Optional<GateStatus> status() throws IOException {
            return epoch.status();
        }

        @Override
        public void grant(Grant grant) throws IOException {
            epoch.grant(grant);
        }

        @Override
        public void kill(String id, long number) throws IOException {
            epoch.kill(id, number);
        }
    }
}
