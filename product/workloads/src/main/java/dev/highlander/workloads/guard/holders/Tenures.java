package dev.highlander.workloads.guard.holders;

import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunHistory.Period;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.holders.Tenure.Predecessor;
import dev.highlander.workloads.guard.holders.Tenure.State;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The tenures of one workload, derived from successive states of its pods and Leases. No I/O; not thread-safe. */
final class Tenures {
    private static final String LEASE = "lease ";

    private final List<Entry> entries = new ArrayList<>(1);
    /** The name of each slot's Lease. */
    private final Map<String, String> leaseNames = new HashMap<>();
    /** The slots in which a pod may have come and gone unobserved since their last entry. */
    private Set<String> unobserved = Set.of();
    private Optional<Instant> storedSince = Optional.empty();
    private Instant forgottenUntil = Instant.MIN;

    private static final class Entry {
        /** The pod's uid, or the slot's lease. */
        private final String source;
        /** Orders the entries, also those without times. */
        private final Instant position;
        private Tenure tenure;
        private int restarts;
        private Optional<Instant> renewed = Optional.empty();
        /** By this process's clock: when the next renewal is overdue. */
        private Instant overdue = Instant.MAX;

        Entry(String source, Instant position, Tenure tenure) {
            this.source = source;
            this.position = position;
            this.tenure = tenure;
        }

        boolean ongoing() {
            return tenure.state() == State.ONGOING;
        }

        boolean ofLease() {
            return source.startsWith(LEASE);
        }

        Instant end() {
            return tenure.to().orElse(position);
        }

        boolean isOngoingGrant(String holder, Optional<Instant> acquired) {
            return ongoing() && tenure.pod().equals(holder) && tenure.from().equals(acquired);
        }

        Tenure tenureAt(Instant now) {
            if (ongoing() && now.isAfter(overdue)) {
                return tenure.ended(renewed, State.UNCONFIRMED, "NotRenewed",
                        "no renewal was observed for a whole lease duration");
            }
            return tenure;
        }
    }

    /**
     * Continues a stored timeline; the caller then passes the present state of each pod and Lease. A Lease's epochs tell whether a grant was missed.
     * Without a guard, only a pod that still exists vouches for the time since the timeline was stored.
     *
     * @param podUids of the pods that exist
     * @throws IllegalArgumentException if a period has an unknown state
     */
    static Tenures restored(RunHistory stored, Set<String> podUids) {
        Tenures tenures = new Tenures();
        stored.timeline().forEach(tenures::restore);
        tenures.storedSince = parseTime(stored.timelineSince());
        Map<String, Entry> lastOfSlot = new HashMap<>();
        for (Entry entry : tenures.entries) {
            if (!entry.ofLease() && entry.ongoing() && !podUids.contains(entry.source)) {
                markUnconfirmed(entry, "the pod was removed while no controller recorded the timeline");
            }
            lastOfSlot.merge(entry.tenure.slot(), entry, (earlier, later) -> earlier.ongoing() ? earlier : later);
        }
        Set<String> unobserved = new HashSet<>();
        for (Entry entry : lastOfSlot.values()) {
            if (!entry.ofLease() && entry.tenure.state() == State.ENDED && !podUids.contains(entry.source)) {
                unobserved.add(entry.tenure.slot());
            }
        }
        tenures.unobserved = Set.copyOf(unobserved);
        return tenures;
    }

    private void restore(Period period) {
        Optional<Instant> from = parseTime(period.from());
        Optional<Instant> to = parseTime(period.to());
        Tenure tenure = new Tenure(period.slot(), period.pod(), period.node(), period.epoch(), from, to,
                State.valueOf(period.state()), Predecessor.valueOf(period.predecessor()), period.reason(),
                period.message());
        String source = period.lease().isEmpty() ? period.podUid() : LEASE + period.slot();
        Instant previous = entries.isEmpty() ? Instant.EPOCH : entries.getLast().position;
        Instant time = from.orElse(to.orElse(previous));
        Entry entry = add(source, max(previous, time), tenure);
        entry.restarts = period.restarts();
        if (entry.ofLease()) {
            nameLease(period.slot(), period.lease());
            entry.overdue = Instant.MIN;
        }
    }

    /**
     * The timeline to store: the tenures that last, then the newest of the others. Empty while the pods' statuses show all of it.
     *
     * @param since from when on this object has left nothing out
     */
    Optional<RunHistory> toStore(int most, Instant since) {
        if (entries.stream().allMatch(entry -> entry.ongoing() && !entry.ofLease())) {
            return Optional.empty();
        }
        List<Entry> byPriority = new ArrayList<>(entries.reversed());
        byPriority.sort(Comparator.comparing(entry -> !entry.ongoing()));
        List<Entry> kept = byPriority.subList(0, Math.min(most, byPriority.size()));
        List<Period> periods = new ArrayList<>();
        boolean droppedOngoing = false;
        Instant completeSince = since;
        for (Entry entry : entries) {
            if (kept.contains(entry)) {
                periods.add(toPeriod(entry));
            } else if (entry.ongoing()) {
                droppedOngoing = true;
            } else {
                completeSince = max(completeSince, entry.end());
            }
        }
        String timelineSince = droppedOngoing ? "" : completeSince.toString();
        return Optional.of(RunHistory.EMPTY.withTimeline(List.copyOf(periods), timelineSince));
    }

    private Period toPeriod(Entry entry) {
        Tenure tenure = entry.tenure;
        String lease = entry.ofLease() ? leaseNames.getOrDefault(tenure.slot(), "") : "";
        String podUid = entry.ofLease() ? "" : entry.source;
        String from = tenure.from().map(Instant::toString).orElse("");
        String to = tenure.to().map(Instant::toString).orElse("");
        return new Period(tenure.slot(), tenure.pod(), tenure.node(), lease, podUid, entry.restarts, tenure.epoch(),
                from, to, tenure.state().name(), tenure.predecessor().name(), tenure.reason(), tenure.message());
    }

    void nameLease(String slot, String name) {
        leaseNames.put(slot, name);
    }

    /** The names of its Leases, by slot. */
    Map<String, String> leaseNames() {
        return Map.copyOf(leaseNames);
    }

    Set<String> unobserved() {
        return unobserved;
    }

    /** Takes a state of a pod without a guard. */
    void pod(Pod pod, String slot) {
        PodFacts facts = new PodFacts(pod);
        ContainerStatus main = findMainStatus(facts);
        if (main != null) {
            int restarts = facts.restartsInPlace();
            boolean waiting = main.getState() == null || main.getState().getWaiting() != null;
            observeContainer(facts, slot, main.getLastState(), waiting ? restarts : restarts - 1);
            observeContainer(facts, slot, main.getState(), restarts);
        }
        Entry entry = findLast(uidOf(pod));
        if (entry == null || !entry.ongoing()) {
            return;
        }
        entry.tenure = entry.tenure.withEpoch(facts.epoch());
        boolean running = main != null && main.getState() != null && main.getState().getRunning() != null;
        if (facts.ended() || !running) {
            markUnconfirmed(entry, "the pod's status no longer shows the container running, and has no exit time");
        }
    }

    /** The pod is gone from the API server. */
    void podRemoved(Pod pod) {
        Entry entry = findLast(uidOf(pod));
        if (entry != null && entry.ongoing()) {
            markUnconfirmed(entry, "the pod was removed before its node reported an exit");
        }
    }

    private static @Nullable ContainerStatus findMainStatus(PodFacts facts) {
        if (facts.pod().getStatus() == null) {
            return null;
        }
        for (ContainerStatus status : facts.pod().getStatus().getContainerStatuses()) {
            if (facts.mainName().equals(status.getName())) {
                return status;
            }
        }
        return null;
    }

    private void observeContainer(PodFacts pod, String slot, @Nullable ContainerState state, int restarts) {
        if (state == null) {
            return;
        }
        ContainerStateTerminated exit = state.getTerminated();
        Optional<Instant> started = Optional.empty();
        if (exit != null) {
            started = parseTime(exit.getStartedAt());
        } else if (state.getRunning() != null) {
            started = parseTime(state.getRunning().getStartedAt());
        }
        if (started.isEmpty()) {
            return;
        }
        Entry entry = findStartedAt(uidOf(pod.pod()), started);
        if (entry == null) {
            entry = recordStart(pod, slot, started.get(), restarts);
        }
        if (exit != null && entry.tenure.to().isEmpty()) {
            recordExit(entry, pod, exit);
        }
    }

    private Entry recordStart(PodFacts facts, String slot, Instant started, int restarts) {
        Pod pod = facts.pod();
        Entry previous = findLast(uidOf(pod));
        Predecessor predecessor = Predecessor.UNRELATED;
        if (previous != null && previous.position.isBefore(started)) {
            if (previous.ongoing()) {
                previous.tenure = previous.tenure.ended(Optional.empty(), State.ENDED, "Restarted",
                        "the node restarted the container; its exit was not observed");
            }
            predecessor = restarts > previous.restarts + 1 ? Predecessor.MISSED : Predecessor.DIRECT;
        }
        String node = Objects.requireNonNullElse(pod.getSpec().getNodeName(), "");
        Tenure tenure = new Tenure(slot, pod.getMetadata().getName(), node, facts.epoch(), Optional.of(started),
                Optional.empty(), State.ONGOING, predecessor, "", "");
        Entry entry = add(uidOf(pod), started, tenure);
        entry.restarts = restarts;
        return entry;
    }

    private static void recordExit(Entry entry, PodFacts pod, ContainerStateTerminated exit) {
        Optional<Instant> finished = parseTime(exit.getFinishedAt());
        if (finished.isEmpty()) {
            return;
        }
        String reason = Objects.requireNonNullElse(exit.getReason(), "Exited");
        String message = "";
        for (Attempt attempt : Attempts.of(pod.pod(), Optional.empty())) {
            if (attempt.container().equals(pod.mainName()) && attempt.finishedAt().equals(exit.getFinishedAt())) {
                if (attempt.result() == RunResult.Interrupted) {
                    reason = "Stopped";
                }
                message = attempt.message();
                break;
            }
        }
        entry.tenure = entry.tenure.ended(finished, State.ENDED, reason, message);
    }

    /** Takes a state of a guard's Lease. */
    void lease(LeaseRecord record, String slot, Instant now) {
        String holder = record.get(Field.HOLDER);
        Optional<Instant> acquired = parseTime(record.get(Field.ACQUIRED));
        Optional<Instant> renewed = parseTime(record.get(Field.RENEWED));
        if (holder.isEmpty()) {
            // A free Lease still shows when its last holder acquired it.
            recordEnd(record, slot, record.epoch(), acquired, renewed, now);
            return;
        }
        Entry entry = findLast(LEASE + slot);
        if (entry == null || !entry.isOngoingGrant(holder, acquired)) {
            entry = recordGrant(record, slot, acquired, now);
        }
        entry.tenure = entry.tenure.withEpoch(record.epoch());
        if (!entry.renewed.equals(renewed)) {
            Duration leaseDuration = new WitnessedLease(record).shortened().duration();
            entry.renewed = renewed;
            entry.overdue = now.plus(record.writeInterval()).plus(leaseDuration);
        }
    }

    /** The Lease is gone from the API server. */
    void leaseRemoved(String slot) {
        Entry entry = findLast(LEASE + slot);
        if (entry != null && entry.ongoing()) {
            markUnconfirmed(entry, "the Lease was deleted while the pod held it");
        }
    }

    private Entry recordGrant(LeaseRecord record, String slot, Optional<Instant> acquired, Instant now) {
        String previousHolder = record.get(Field.PREVIOUS_HOLDER);
        Optional<Instant> previousEnd = Optional.empty();
        // A gap of 0 was cut off there, because the two nodes' clocks disagree.
        if (acquired.isPresent() && record.number(Field.GAP_MILLIS) > 0) {
            Duration gap = Duration.ofMillis(record.number(Field.GAP_MILLIS));
            previousEnd = Optional.of(acquired.get().minus(gap));
        }
        long previousEpoch = 0;
        Entry last = findLast(LEASE + slot);
        // Epochs that are skipped were granted in another cluster, or while this controller's watch was down.
        if (last != null && last.tenure.pod().equals(previousHolder)
                && (last.tenure.epoch() == record.previousEpoch() || last.tenure.state() == State.ENDED)) {
            previousEpoch = last.tenure.epoch();
        }
        recordEnd(record, slot, previousEpoch, Optional.empty(), previousEnd, now);
        Tenure tenure = new Tenure(slot, record.get(Field.HOLDER), record.get(Field.NODE), record.epoch(), acquired,
                Optional.empty(), State.ONGOING, classifyPredecessor(record, slot), "", "");
        return append(slot, acquired.orElse(now), tenure);
    }

    /** How the slot's last entry relates to the grant that the record shows. */
    private Predecessor classifyPredecessor(LeaseRecord record, String slot) {
        Entry last = findLast(LEASE + slot);
        if (last == null) {
            return Predecessor.UNRELATED;
        }
        Tenure tenure = last.tenure;
        boolean direct = tenure.state() == State.ENDED
                && tenure.pod().equals(record.get(Field.PREVIOUS_HOLDER))
                && (tenure.epoch() == 0 || tenure.epoch() == record.previousEpoch());
        return direct ? Predecessor.DIRECT : Predecessor.MISSED;
    }

    /** Records the end of the Lease's previous holder, which had that epoch (0 if unknown). */
    private void recordEnd(LeaseRecord record, String slot, long epoch, Optional<Instant> from, Optional<Instant> to,
            Instant now) {
        String pod = record.get(Field.PREVIOUS_HOLDER);
        Entry last = findLast(LEASE + slot);
        if (last != null && epoch > 0 && last.tenure.epoch() == epoch && last.tenure.pod().equals(pod)) {
            if (!pod.isEmpty() && last.tenure.state() != State.ENDED) {
                markEnded(last, to, record.reportedCause());
            }
            return;
        }
        // The tenure that has ended has no entry.
        if (last != null && last.ongoing()) {
            markUnconfirmed(last, "the end of its lease was not observed");
        }
        if (pod.isEmpty()) {
            return;
        }
        Predecessor predecessor = Predecessor.UNRELATED;
        if (last != null) {
            boolean direct = last.tenure.state() == State.ENDED
                    && epoch == record.epoch()
                    && last.tenure.epoch() == record.previousEpoch();
            predecessor = direct ? Predecessor.DIRECT : Predecessor.MISSED;
        }
        String node = record.get(Field.CAUSE).equals("expired") ? record.get(Field.LOST_NODE) : "";
        Tenure tenure = new Tenure(slot, pod, node, epoch, from, to, State.ENDED, predecessor, "", "");
        Entry entry = append(slot, from.orElse(to.orElse(now)), tenure);
        markEnded(entry, to, record.reportedCause());
    }

    private static void markEnded(Entry entry, Optional<Instant> to, String cause) {
        String message = switch (cause) {
            case "expired" -> "the lease expired; the end shown is its last renewal";
            case "renewal-failed" -> "the gate stopped the program because the lease could not be renewed";
            case "drill" -> "a drill stopped the renewals; the end shown is the last one";
            case "crashed" -> "the container was killed";
            case "switchover" -> "handed over on request";
            default -> "the program stopped, and the lease was released";
        };
        entry.tenure = entry.tenure.ended(to, State.ENDED, cause.isEmpty() ? "released" : cause, message);
    }

    /** Oldest first. */
    List<Tenure> list(Instant now) {
        return entries.stream().map(entry -> entry.tenureAt(now)).toList();
    }

    /** From when on no tenure has been dropped, for a controller that has been watching since {@code started}. */
    Instant completeSince(Instant started) {
        return max(storedSince.orElse(started), forgottenUntil);
    }

    /** Drops the oldest of those that have ended, until so many are left. */
    void trim(int most) {
        List<Entry> ended = entries.stream().filter(entry -> !entry.ongoing()).toList();
        int excess = Math.max(0, ended.size() - most);
        for (Entry entry : ended.subList(0, excess)) {
            entries.remove(entry);
            forgottenUntil = max(entry.end(), forgottenUntil);
        }
    }

    /** A Lease's grants are in the order in which they were seen, whatever the nodes' clocks say. */
    private Entry append(String slot, Instant time, Tenure tenure) {
        Entry last = findLast(LEASE + slot);
        Instant position = last == null ? time : max(last.position, time);
        return add(LEASE + slot, position, tenure);
    }

    private Entry add(String source, Instant position, Tenure tenure) {
        boolean afterUnobserved = unobserved.contains(tenure.slot()) && !hasEntryEndingAfter(tenure.slot(), position);
        if (afterUnobserved) {
            Set<String> remaining = new HashSet<>(unobserved);
            remaining.remove(tenure.slot());
            unobserved = Set.copyOf(remaining);
        }
        Entry entry = new Entry(source, position, afterUnobserved ? tenure.after(Predecessor.MISSED) : tenure);
        entries.add(entry);
        entries.sort(Comparator.comparing(each -> each.position));
        return entry;
    }

    private boolean hasEntryEndingAfter(String slot, Instant time) {
        return entries.stream().anyMatch(entry -> entry.tenure.slot().equals(slot) && entry.end().isAfter(time));
    }

    private @Nullable Entry findLast(String source) {
        for (Entry entry : entries.reversed()) {
            if (entry.source.equals(source)) {
                return entry;
            }
        }
        return null;
    }

    private @Nullable Entry findStartedAt(String source, Optional<Instant> started) {
        for (Entry entry : entries) {
            if (entry.source.equals(source) && entry.tenure.from().equals(started)) {
                return entry;
            }
        }
        return null;
    }

    private static void markUnconfirmed(Entry entry, String why) {
        entry.tenure = entry.tenure.ended(Optional.empty(), State.UNCONFIRMED, "Unconfirmed", why);
    }

    private static String uidOf(Pod pod) {
        return String.valueOf(pod.getMetadata().getUid());
    }

    private static Instant max(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /** Container runtimes report 1970 for what never happened. */
    private static Optional<Instant> parseTime(@Nullable String text) {
        return Timestamps.parse(text).filter(Instant.EPOCH::isBefore);
    }
}
