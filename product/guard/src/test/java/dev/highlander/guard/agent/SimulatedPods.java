package dev.highlander.guard.agent;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.pod.GuardedContainer.Role;
import dev.highlander.guard.internal.pod.PodGates;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Pods in virtual time, each with the real agent, claim and lease code, and a model of the kubelet and of a gate in every container. */
final class SimulatedPods implements TimeSource {
    static final Duration LEASE = Duration.ofSeconds(15);
    private static final long TICK_MILLIS = 100;
    private static final long WARNING = LEASE.toMillis() / 100;

    final List<Pod> pods = new ArrayList<>();
    final List<String> violations = new ArrayList<>();
    final List<Start> starts = new ArrayList<>();
    LeaseRecord record = new LeaseRecord("0", LeaseRecord.fresh().fields());
    /** Whether a crash of the main program hands the lease to another pod, while the API server answers. */
    boolean hasStandbys;
    boolean restartsStandby;
    PodGates.Completion completion = PodGates.Completion.NEVER;
    /** A planted mistake: a restarted agent knows the claim, but not which gates it has granted. */
    boolean forgetsGrantedGates;
    private final String others;
    private final Random random;
    private long millis;
    private int ids;

    record Start(String pod, String container, long epoch, long millis) {}

    /** With the guarded containers beside the main one, as the agent's variable names them. */
    SimulatedPods(String others, long seed) {
        this.others = others;
        this.random = new Random(seed);
    }

    @Override
    public long nanos() {
        return millis * 1_000_000;
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        return () -> {};
    }

    long millis() {
        return millis;
    }

    Pod addPod() {
        pods.add(new Pod("pod-" + ++ids));
        return pods.getLast();
    }

    List<Start> startsOf(String container) {
        return starts.stream().filter(start -> start.container.equals(container)).toList();
    }

    void pass(Duration span) {
        for (long end = millis + span.toMillis(); millis < end;) {
            millis += TICK_MILLIS;
            List.copyOf(pods).forEach(Pod::tick);
        }
    }

    /** Deletes pods that must be replaced, as the controller does, and keeps two. */
    void reconcile() {
        pods.stream().filter(pod -> pod.outdated).forEach(pod -> pod.deleted = true);
        while (pods.stream().filter(pod -> !pod.deleted).count() < 2) {
            addPod();
        }
    }

    void disturb() {
        reconcile();
        Pod pod = pods.stream().filter(each -> each.runs() && random.nextBoolean()).findFirst()
                .orElseGet(() -> pods.get(random.nextInt(pods.size())));
        Container container = pod.containers.get(random.nextInt(pod.containers.size()));
        switch (random.nextInt(10)) {
            case 0 -> pod.cutOff = !pod.cutOff;
            case 1 -> pod.frozen = !pod.frozen;
            case 2 -> pod.slow = !pod.slow;
            case 3 -> pod.restartAgent();
            case 4 -> container.exit(false, random.nextInt(20_000));
            case 5 -> container.kill(random.nextInt(20_000));
            case 6 -> {
                pod.deleted = true;
                container.stopMillis = random.nextInt(25_000);
            }
            case 7 -> pod.newSandbox();
            case 8 -> hasStandbys = others.isEmpty() && !hasStandbys;
            default -> heal();
        }
        pass(Duration.ofMillis(random.nextInt(12_000)));
    }

    void heal() {
        pods.forEach(pod -> {
            pod.cutOff = false;
            pod.frozen = false;
            pod.slow = false;
        });
    }

    /** A pod with its kubelet, its agent and its way to the API server. */
    final class Pod implements LeaseObject, Holder.Memory, Agent.Listener {
        final String name;
        /** In the order of their starts. */
        final List<Container> containers;
        boolean cutOff;
        boolean deleted;
        boolean outdated;
        private boolean frozen;
        private boolean slow;
        private String memory = "";
        private @Nullable AgentProcess agent;
        private long agentDueAt;
        private boolean inRequest;
        /** How many programs had started anywhere when this pod's first init container did. */
        private int preparedAt;

        private record AgentProcess(PodGates gates, Agent agent, MainRestarts restarts) {}

        private Pod(String name) {
            this.name = name;
            this.containers = GuardedContainer.parse(others).stream()
                    .sorted(Comparator.comparing(GuardedContainer::isOrdinary))
                    .map(container -> new Container(this, container)).toList();
        }

        Container container(String containerName) {
            return containers.stream().filter(each -> each.spec.name().equals(containerName)).findFirst().orElseThrow();
        }

        Container main() {
            return container("");
        }

        boolean runs() {
            return containers.stream().anyMatch(container -> container.alive);
        }

        Duration quietTime() {
            return agent == null ? Duration.ZERO : agent.agent.quietTime();
        }

        void restartAgent() {
            if (!inRequest) {
                agent = null;
            }
        }

        /** Kills the agent's container, which the kubelet starts again after a back-off. */
        void killAgent(Duration backOff) {
            agent = null;
            agentDueAt = millis + backOff.toMillis();
        }

        /** Kills every container and runs all again. The memory volumes stay. */
        void newSandbox() {
            containers.forEach(container -> {
                container.kill(1000);
                container.finished = false;
            });
            outdated = false;
            restartAgent();
        }

        @Override
        public void denied(GuardLease.Result.Denied denial) {
            try {
                if (agent != null && denial.completed()) {
                    agent.gates.skipAll();
                } else if (agent != null && !denial.holder().isEmpty() && !denial.holder().equals(name)) {
                    agent.gates.heldByAnotherPod();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String load() {
            return forgetsGrantedGates && !memory.isEmpty()
                    ? String.join("\n", memory.lines().limit(8).toList()) + "\n"
                    : memory;
        }

        @Override
        public void save(String text) {
            memory = text;
        }

        @Override
        public Optional<LeaseRecord> read() throws IOException {
            travel();
            LeaseRecord found = record;
            travel();
            return Optional.of(found);
        }

        @Override
        public Optional<LeaseRecord> write(LeaseRecord next) throws IOException {
            travel();
            boolean current = record.version().equals(next.version());
            record = current ? new LeaseRecord(Integer.toString(++ids), next.fields()) : record;
            Optional<LeaseRecord> written = Optional.of(record).filter(_ -> current);
            travel();
            return written;
        }

        @Override
        public Optional<String> announcedVersion() {
            return Optional.of(record.version()).filter(_ -> !cutOff);
        }

        private void travel() throws IOException {
            if (slow && random.nextInt(4) == 0) {
                pass(Duration.ofMillis(random.nextInt(8000)));
            }
            if (cutOff) {
                throw new IOException("cut off");
            }
        }

        private void tick() {
            tickKubelet();
            containers.forEach(Container::tick);
            if (frozen || millis < agentDueAt) {
                return;
            }
            try {
                AgentProcess process = agent == null ? startAgent() : agent;
                agent = process;
                boolean ending = deleted && containers.stream().noneMatch(container -> container.exists);
                if (ending) {
                    process.gates.terminate();
                }
                process.gates.refresh();
                boolean _ = process.restarts.step();
                if (!inRequest) {
                    inRequest = true;
                    Duration _ = process.agent.step();
                    inRequest = false;
                    if (ending && process.agent.idle()) {
                        pods.remove(this);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private AgentProcess startAgent() throws IOException {
            SimulatedPods time = SimulatedPods.this;
            KubernetesGuardLease lease = new KubernetesGuardLease(this,
                    new LeaseRecord.Candidate(name, name, name, LEASE),
                    completion == PodGates.Completion.NEVER ? "" : "work", () -> !deleted, time,
                    () -> Instant.parse("2027-01-01T00:00:00Z").plusMillis(millis));
            PodGates gates = new PodGates(
                    new PodGates.Settings(GuardedContainer.parse(others), LEASE, completion, restartsStandby),
                    spec -> container(spec.name()), this, () -> "claim-" + ++ids,
                    () -> !List.of("", name).contains(lease.previousHolder()), time);
            return new AgentProcess(gates, new Agent(gates, lease, LEASE, Duration.ZERO, time, this),
                    new MainRestarts(gates, evidence(lease), lease::requestEpochAbove, time, _ -> {}));
        }

        private MainRestarts.Evidence evidence(KubernetesGuardLease lease) {
            return new MainRestarts.Evidence() {
                @Override
                public Optional<LeaseRecord> lease() {
                    return lease.lastRecord();
                }

                @Override
                public boolean othersWait() {
                    return hasStandbys;
                }

                @Override
                public boolean isDeleted() throws IOException {
                    if (cutOff) {
                        throw new IOException("cut off");
                    }
                    return deleted;
                }

                @Override
                public void checkTraffic() {}
            };
        }

        private void tickKubelet() {
            if (deleted) {
                boolean ordinaryLeft = containers.stream().anyMatch(each -> each.exists && each.spec.isOrdinary());
                containers.stream().filter(each -> each.spec.role() != Role.SIDECAR || !ordinaryLeft)
                        .forEach(Container::signal);
                return;
            }
            boolean done = containers.stream().allMatch(each -> !each.spec.isOrdinary() || each.finished);
            deleted = done;
            for (Container container : containers) {
                if (!container.exists && !container.finished && millis >= container.dueAt) {
                    container.create();
                }
                if (container.spec.role() == Role.INIT && !container.finished) {
                    return;
                }
            }
        }
    }

    /** A container with its gate, whose files outlast it. */
    final class Container implements Gate {
        boolean alive;
        /** How long its program takes to stop. */
        long stopMillis;
        private final Pod pod;
        private final GuardedContainer spec;
        private boolean exists;
        private boolean finished;
        private String id = "";
        private State state = State.DONE;
        private Set<Flag> flags = Set.of();
        private long epoch;
        private long deadline;
        private long reportedClock;
        /** When its program ends, or the kubelet starts it. */
        private long dueAt;
        private Optional<Grant> grant = Optional.empty();

        private Container(Pod pod, GuardedContainer spec) {
            this.pod = pod;
            this.spec = spec;
        }

        /** The program exits by itself. */
        void exit(boolean zero, long restartsInMillis) {
            if (state == State.RUNNING && alive) {
                flags = zero ? Set.of() : Set.of(Flag.FAILED);
                end(zero ? State.COMPLETED : State.DONE, restartsInMillis);
                finished = zero && (spec.role() == Role.INIT
                        || (spec.isOrdinary() && completion != PodGates.Completion.NEVER));
            }
        }

        /** The gate dies without a report. */
        void kill(long restartsInMillis) {
            if (exists) {
                end(state, restartsInMillis);
            }
        }

        @Override
        public Optional<GateStatus> status() {
            return Optional.of(new GateStatus(id, state, epoch, reportedClock, flags,
                    exists ? Liveness.ALIVE : Liveness.DEAD)).filter(_ -> !id.isEmpty());
        }

        @Override
        public void grant(Grant given) {
            grant = Optional.of(given);
        }

        @Override
        public void dismiss(String gate, Dismissal reason) {
            if (!gate.equals(id) || state != State.WAITING) {
                return;
            }
            state = State.DONE;
            if (reason != Dismissal.IDLE) {
                end(State.DONE, 1000);
            }
            finished = reason == Dismissal.SKIP && spec.role() != Role.SIDECAR;
            pod.outdated |= reason == Dismissal.REPLACE;
        }

        private void create() {
            id = "gate-" + ++ids;
            exists = true;
            state = State.WAITING;
            flags = Set.of();
            epoch = 0;
        }

        private void signal() {
            if (exists && !flags.contains(Flag.TERMINATING) && state != State.STOPPING) {
                flags = Set.of(Flag.TERMINATING);
                dueAt = millis + (alive ? stopMillis : 0);
            }
        }

        private void end(State last, long restartsInMillis) {
            state = last;
            alive = false;
            exists = false;
            dueAt = millis + restartsInMillis;
        }

        private void tick() {
            if (!exists) {
                return;
            }
            long now = millis / 10;
            reportedClock = now;
            Optional<Grant> mine = grant.filter(given -> given.gate().equals(id));
            mine.filter(given -> given.epoch() == epoch)
                    .ifPresent(given -> deadline = Math.max(deadline, given.deadline()));
            boolean overdue = alive && now >= deadline - WARNING;
            if (state == State.RUNNING && (overdue || mine.filter(g -> g.stop() || g.epoch() != epoch).isPresent())) {
                state = State.STOPPING;
                flags = overdue ? Set.of(Flag.NOT_RENEWED) : Set.of();
                dueAt = millis + stopMillis;
            }
            boolean ending = state == State.STOPPING || flags.contains(Flag.TERMINATING);
            if ((alive && now >= deadline) || (ending && millis >= dueAt)
                    || (state == State.WAITING && mine.filter(Grant::stop).isPresent())) {
                end(State.DONE, 1000);
            } else if (state == State.WAITING) {
                mine.filter(given -> now < given.deadline() - 2 * WARNING).ifPresent(this::start);
            } else if (spec.role() == Role.INIT && !ending && millis >= dueAt) {
                exit(true, 0);
            }
        }

        private void start(Grant given) {
            String what = millis + " ms: " + pod.name + " starts `" + spec.name() + "`";
            pods.stream().filter(other -> other != pod && other.runs())
                    .forEach(other -> violations.add(what + " while " + other.name + " runs"));
            if (starts.stream().anyMatch(start -> !start.pod.equals(pod.name) && start.epoch >= given.epoch())) {
                violations.add(what + " with epoch " + given.epoch() + ", which another pod has reached");
            }
            List<Container> inits = pod.containers.stream().filter(each -> each.spec.role() == Role.INIT).toList();
            if (inits.indexOf(this) == 0) {
                pod.preparedAt = starts.size();
            } else if (!inits.isEmpty() && inits.getFirst().finished
                    && starts.stream().skip(pod.preparedAt).anyMatch(start -> !start.pod.equals(pod.name))) {
                violations.add(what + " on what it prepared before another pod ran");
            }
            starts.add(new Start(pod.name, spec.name(), given.epoch(), millis));
            alive = true;
            state = State.RUNNING;
            epoch = given.epoch();
            deadline = given.deadline();
            dueAt = millis + 2000;
        }
    }
}
