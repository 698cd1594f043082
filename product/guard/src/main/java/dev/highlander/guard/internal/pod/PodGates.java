package dev.highlander.guard.internal.pod;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.internal.pod.Claim.Admitted;
import dev.highlander.guard.internal.pod.Claim.Phase;
import dev.highlander.guard.internal.pod.GuardedContainer.Role;
import dev.highlander.guard.internal.witness.Holder.Memory;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The gates of all guarded containers of a pod, which its agent sees as one gate whose id is the pod's claim. Thread-safe.
 *
 * <ol>
 * <li>A claim begins when a gate waits. While it holds the lease, each gate that waits is granted the claim's deadline, with no request to the API
 * server. So the lease is kept between init containers, and through a crash and its back-off.
 * <li>A gate is saved in the claim before it is granted. The claim ends only when no gate is granted any more and every saved one is over, and only
 * then is the lease released.
 * <li>If one gate stops its program because the deadline has come, all do.
 * <li>A new start of the main program waits a second for a higher epoch.
 * <li>A pod whose init containers ran before another pod held the lease starts nothing more.
 * </ol>
 */
public final class PodGates implements Gate {
    private static final long NANOS_PER_HUNDREDTH = 10_000_000;
    private static final Duration EPOCH_TIMEOUT = Duration.ofSeconds(1);

    private final List<ContainerGate> gates;
    private final ContainerGate main;
    private final Settings settings;
    private final Memory memory;
    private final Supplier<String> ids;
    private final BooleanSupplier followsAnotherPod;
    private final TimeSource time;
    private final Duration killTime;
    private final Claim claim;
    private String saved;
    /** Whether the agent has seen the claim's end, and so releases it. */
    private boolean endReported;
    private boolean terminating;
    private boolean skipping;
    /** The claim whose programs are to be killed. It is not saved: a restarted agent learns the same from the lease. */
    private String killedClaim = "";
    /** The main container's gate that has waited while another pod held the lease. */
    private String standbyGate = "";
    /** The last report of the main program that was granted, once its gate has been replaced. */
    private Optional<GateStatus> replacedMain = Optional.empty();

    /** When the pod's work is done, so that no other pod repeats it. */
    public enum Completion {
        /** It always runs. */
        NEVER,
        /** When the main program has exited with 0. */
        MAIN,
        /** When the programs of all ordinary containers have, as for a Job. */
        ALL
    }

    /**
     * What the pod's spec says.
     *
     * @param containers the main one first, then the others in the pod's order
     * @param restartsStandby whether the main container restarts before it takes over from another pod
     */
    public record Settings(List<GuardedContainer> containers, Duration lease, Completion completion,
            boolean restartsStandby) {}

    /**
     * Goes on with what an earlier agent of the pod has saved.
     *
     * @param ids makes random UUIDs
     * @param followsAnotherPod asked at a claim's first grant: whether another pod may have been the last holder
     */
    public PodGates(Settings settings, Function<GuardedContainer, Gate> files, Memory memory, Supplier<String> ids,
            BooleanSupplier followsAnotherPod, TimeSource time) throws IOException {
        this.settings = settings;
        this.gates = settings.containers.stream()
                .map(container -> new ContainerGate(container, files.apply(container), time)).toList();
        this.main = gates.getFirst();
        this.memory = memory;
        this.ids = ids;
        this.followsAnotherPod = followsAnotherPod;
        this.time = time;
        this.killTime = Collections.min(List.of(Duration.ofSeconds(1), settings.lease.dividedBy(20)));
        this.saved = memory.load();
        this.claim = Claim.parse(saved);
        this.endReported = claim.id.isEmpty();
    }

    /** For the agent's thread, as it may begin a claim. */
    @Override
    public synchronized Optional<GateStatus> status() throws IOException {
        refresh();
        if (claim.phase == Phase.ENDED && endReported && wantsLease()) {
            claim.begin(ids.get());
            replacedMain = Optional.empty();
            save();
        }
        endReported = claim.phase == Phase.ENDED;
        return current();
    }

    @Override
    public synchronized void grant(Grant grant) throws IOException {
        if (!grant.gate().equals(claim.id) || claim.phase == Phase.ENDED) {
            return;
        }
        if (claim.phase == Phase.WAITING && !grant.stop() && grant.epoch() != claim.epoch + 1
                && followsAnotherPod.getAsBoolean()) {
            markOutdated();
        }
        claim.epoch = claim.phase == Phase.WAITING ? grant.epoch() : Math.max(claim.epoch, grant.epoch());
        claim.deadline = Math.max(claim.deadline, grant.deadline());
        claim.advanceTo(grant.stop() || isOutdated() ? Phase.STOPPING : Phase.HOLDING);
        refresh();
    }

    @Override
    public synchronized void kill(String id, long epoch) throws IOException {
        killedClaim = id;
        grant(new Grant(id, epoch, 0, true));
    }

    /** Lets every container end without its program, because the work has been done. */
    public synchronized void skipAll() throws IOException {
        skipping = true;
        refresh();
    }

    /** Reads the gates, and tells them what is due. It must also be called while the agent waits for the API server. */
    public synchronized void refresh() throws IOException {
        for (ContainerGate gate : gates) {
            read(gate);
        }
        advance();
        // First, so that a restarted agent knows every gate that may run.
        save();
        for (ContainerGate gate : gates) {
            tell(gate);
        }
    }

    /** The claim as of the last refresh, as if it were one gate's. */
    public synchronized Optional<GateStatus> current() {
        if (claim.id.isEmpty()) {
            return Optional.empty();
        }
        // The oldest report, so that the agent notices a gate that gets no CPU.
        long clock = gates.stream().filter(gate -> gate.isLive() && (claim.phase == Phase.WAITING || isAdmitted(gate)))
                .mapToLong(gate -> gate.report().orElseThrow().clock()).min().orElseGet(this::clock);
        long epoch = claim.deadline == 0 && claim.admitted.isEmpty() ? 0 : claim.epoch;
        if (claim.phase == Phase.ENDED && claim.uncertain) {
            return Optional
                    .of(new GateStatus(claim.id, State.RUNNING, epoch, clock, Set.of(Flag.UNKILLABLE), Liveness.DEAD));
        }
        State state = switch (claim.phase) {
            case WAITING -> State.WAITING;
            case HOLDING, DRAINING -> State.RUNNING;
            case STOPPING -> State.STOPPING;
            case ENDED -> epoch > 0 && isCompleted() ? State.COMPLETED : State.DONE;
        };
        return Optional.of(new GateStatus(claim.id, state, epoch, clock, flags(), Liveness.ALIVE));
    }

    /** The last report of the main program, if it has ended while the pod keeps the lease, and has not been started again. */
    public synchronized Optional<GateStatus> endedMain() {
        return claim.phase != Phase.HOLDING || (settings.completion != Completion.NEVER && main.hasCompleted())
                ? Optional.empty()
                : isAdmitted(main) ? main.report().filter(_ -> main.isOver(killTime)) : replacedMain;
    }

    /** Whether nothing is due until a gate changes: the claim waits for the lease, or every program runs or has completed. */
    public synchronized boolean isSteady() {
        return claim.phase == Phase.WAITING || (claim.phase == Phase.HOLDING
                && gates.stream().allMatch(gate -> gate.hasCompleted() || (gate.isLive() && !gate.isWaiting())));
    }

    /** Whether a gate waits in the main container. */
    public synchronized boolean isMainWaiting() {
        return main.isWaiting();
    }

    /** Gives the lease up once the programs that run have ended, unless the main program of this report has been started again. */
    public synchronized void drainAfter(GateStatus endedMain) throws IOException {
        if (endedMain().filter(ended -> ended.id().equals(endedMain.id())).isPresent()) {
            claim.advanceTo(Phase.DRAINING);
            refresh();
        }
    }

    /** From now on no program starts, and the lease is given up once those that run have ended. */
    public synchronized void terminate() {
        terminating = true;
    }

    /** The lease is denied, because another pod holds it. */
    public synchronized void heldByAnotherPod() {
        standbyGate = main.id();
        markOutdated();
    }

    private void read(ContainerGate gate) throws IOException {
        Optional<GateStatus> replaced = gate.read();
        // The time is taken after the report was read, so the offset is never too large.
        gate.report().ifPresent(status -> claim.clockOffset = Math.max(claim.clockOffset,
                status.clock() * NANOS_PER_HUNDREDTH - time.nanos()));
        Admitted admitted = claim.admitted.get(gate.container.directory());
        if (admitted == null || gate.report().isEmpty()) {
            return;
        }
        GateStatus last = gate.is(admitted.gate())
                ? gate.report().orElseThrow()
                : replaced.orElseGet(() -> new GateStatus(admitted.gate(), State.DONE, admitted.epoch(), 0));
        boolean gone = !gate.is(admitted.gate()) || last.liveness() == Liveness.DEAD;
        claim.uncertain |= gone && !last.ended() && last.flags().contains(Flag.UNKILLABLE);
        if (claim.uncertain || last.flags().contains(Flag.NOT_RENEWED)) {
            claim.advanceTo(Phase.STOPPING);
        }
        // The runtime starts a container again only when the earlier one has no process left.
        if (!gate.is(admitted.gate())) {
            claim.admitted.remove(gate.container.directory());
            replacedMain = gate.container.role() == Role.MAIN ? Optional.of(last) : replacedMain;
        }
    }

    private void advance() {
        if (terminating || (claim.phase == Phase.WAITING ? !wantsLease() : isCompleted())) {
            claim.advanceTo(Phase.DRAINING);
        }
        // The kubelet restarts containers, so the pod is not ending after all, as when only the agent was sent SIGTERM.
        if (claim.phase == Phase.DRAINING && gates.stream().anyMatch(gate -> gate.container.isOrdinary()
                && gate.isWaiting() && !isAdmitted(gate) && gate.age().compareTo(settings.lease) >= 0)) {
            claim.advanceTo(Phase.STOPPING);
        }
        if (claim.phase == Phase.HOLDING) {
            gates.stream().filter(this::mayStart).forEach(this::admit);
        } else if (claim.phase != Phase.WAITING
                && gates.stream().allMatch(gate -> !isAdmitted(gate) || gate.isOver(killTime))) {
            claim.advanceTo(Phase.ENDED);
        }
    }

    private boolean mayStart(ContainerGate gate) {
        // A gate does not start its program within a fifth of the lease before its deadline.
        if (!gate.isWaiting() || isAdmitted(gate) || claim.deadline - clock() < settings.lease.toMillis() / 40) {
            return false;
        }
        return gate.container.role() != Role.MAIN || (!restartsFirst(gate)
                && (claim.epoch > claim.mainEpoch || gate.age().compareTo(EPOCH_TIMEOUT) >= 0));
    }

    private void admit(ContainerGate gate) {
        claim.admitted.put(gate.container.directory(), new Admitted(gate.id(), claim.epoch));
        if (gate.container.role() == Role.MAIN) {
            claim.mainEpoch = claim.epoch;
            replacedMain = Optional.empty();
        }
    }

    private void tell(ContainerGate gate) throws IOException {
        Admitted admitted = claim.admitted.get(gate.container.directory());
        if (admitted != null) {
            if (gate.isLive() && claim.id.equals(killedClaim)) {
                gate.kill(admitted.gate(), admitted.epoch());
            } else if (gate.isLive() && (claim.deadline > 0 || claim.phase == Phase.STOPPING)) {
                // The deadline of an adopted gate is unknown until the first renewal.
                gate.grant(new Grant(admitted.gate(), admitted.epoch(), claim.deadline, claim.phase == Phase.STOPPING));
            }
        } else if (gate.isWaiting()) {
            if (skipping) {
                gate.dismiss(gate.container.role() == Role.SIDECAR ? Dismissal.IDLE : Dismissal.SKIP);
            } else if (isOutdated()) {
                gate.dismiss(Dismissal.REPLACE);
            } else if (claim.phase == Phase.HOLDING && restartsFirst(gate)) {
                gate.dismiss(Dismissal.RESTART);
            }
        }
    }

    private boolean wantsLease() {
        return !terminating && !skipping && !isOutdated() && gates.stream().anyMatch(ContainerGate::isWaiting);
    }

    private boolean restartsFirst(ContainerGate gate) {
        return settings.restartsStandby && gate.is(standbyGate);
    }

    private boolean isAdmitted(ContainerGate gate) {
        return claim.admitted.containsKey(gate.container.directory());
    }

    private boolean isCompleted() {
        return switch (settings.completion) {
            case NEVER -> false;
            case MAIN -> main.hasCompleted();
            case ALL -> gates.stream().allMatch(gate -> !gate.container.isOrdinary() || gate.hasCompleted());
        };
    }

    private void markOutdated() {
        firstInit().filter(ContainerGate::hasCompleted).ifPresent(init -> claim.outdatedInit = init.id());
    }

    /** A new sandbox runs all init containers again, which ends it. */
    private boolean isOutdated() {
        return firstInit().filter(init -> init.is(claim.outdatedInit)).isPresent();
    }

    private Optional<ContainerGate> firstInit() {
        return gates.stream().filter(gate -> gate.container.role() == Role.INIT).findFirst();
    }

    /** Those from which the agent tells why a claim has ended. */
    private Set<Flag> flags() {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        Optional<GateStatus> last = isAdmitted(main) ? main.report() : replacedMain;
        if (gates.stream().anyMatch(gate -> isAdmitted(gate) && gate.has(Flag.NOT_RENEWED))
                || last.filter(status -> status.flags().contains(Flag.NOT_RENEWED)).isPresent()) {
            flags.add(Flag.NOT_RENEWED);
        }
        if (claim.phase == Phase.ENDED && last.filter(status -> status.flags().contains(Flag.FAILED)
                || (status.state() == State.RUNNING && !status.flags().contains(Flag.TERMINATING))).isPresent()) {
            flags.add(Flag.FAILED);
        }
        return flags;
    }

    /** No later than the gates' clock, also while no gate runs. */
    private long clock() {
        return (time.nanos() + claim.clockOffset) / NANOS_PER_HUNDREDTH;
    }

    private void save() throws IOException {
        String text = claim.format();
        if (!claim.id.isEmpty() && !text.equals(saved)) {
            memory.save(text);
            saved = text;
        }
    }
}
