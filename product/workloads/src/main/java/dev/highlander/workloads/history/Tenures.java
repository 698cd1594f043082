package dev.highlander.workloads.history;

import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunHistory.Period;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.history.Tenure.Predecessor;
import dev.highlander.workloads.history.Tenure.State;
import dev.highlander.workloads.internal.pipeline.attempt.Attempts;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
        tenures.storedSince = time(stored.timelineSince());
        Map<String, Entry> lastOfSlot = new HashMap<>();
        for (Entry entry : tenures.entries) {
            if (!entry.ofLease() && entry.ongoing() && !podUids.contains(entry.source)) {
                unconfirmed(entry, "the pod was removed while no controller recorded the timeline");
            }
            lastOfSlot.merge(entry.tenure.slot(), entry, (earlier, later) -> earlier.ongoing() ? earlier : later);
        }
        tenures.unobserved = lastOfSlot.values().stream()
                .filter(entry -> !entry.ofLease() && entry.tenure.state() == State.ENDED
                        && !podUids.contains(entry.source))
                .map(entry -> entry.tenure.slot()).collect(Collectors.toUnmodifiableSet());
        return tenures;
    }

    private void restore(Period period) {
        Tenure tenure = new Tenure(period.slot(), period.pod(), period.node(), period.epoch(), time(period.from()),
                time(period.to()), State.valueOf(period.state()), Predecessor.valueOf(period.predecessor()),
                period.reason(), period.message());
        Instant previous = entries.isEmpty() ? Instant.EPOCH : entries.getLast().position;
        Entry entry = add(period.lease().isEmpty() ? period.podUid() : LEASE + period.slot(),
                tenure.from().or(tenure::to).filter(previous::isBefore).orElse(previous), tenure);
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
        List<Entry> kept = entries.reversed().stream().sorted(Comparator.comparing(entry -> !entry.ongoing()))
                .limit(most).toList();
        List<Entry> dropped = entries.stream().filter(entry -> !kept.contains(entry)).toList();
        String completeSince = dropped.stream().anyMatch(Entry::ongoing)
                ? ""
                : dropped.stream().map(Entry::end).filter(since::isBefore).max(Comparator.naturalOrder()).orElse(since)
                        .toString();
        return Optional.of(RunHistory.EMPTY.withTimeline(
                entries.stream().filter(kept::contains).map(this::period).toList(), completeSince));
    }

    private Period period(Entry entry) {
        Tenure tenure = entry.tenure;
        return new Period(tenure.slot(), tenure.pod(), tenure.node(),
                entry.ofLease() ? leaseNames.getOrDefault(tenure.slot(), "") : "", entry.ofLease() ? "" : entry.source,
                entry.restarts, tenure.epoch(), tenure.from().map(Instant::toString).orElse(""),
                tenure.to().map(Instant::toString).orElse(""), tenure.state().name(), tenure.predecessor().name(),
                tenure.reason(), tenure.message());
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
        String uid = String.valueOf(pod.getMetadata().getUid());
        Optional<ContainerStatus> main = Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getContainerStatuses().stream())
                .filter(status -> facts.mainName().equals(status.getName())).findFirst();
        main.ifPresent(status -> {
            int restarts = facts.restartsInPlace();
            boolean waiting = status.getState() == null || status.getState().getWaiting() != null;
            run(facts, slot, status.getLastState(), waiting ? restarts : restarts - 1);
            run(facts, slot, status.getState(), restarts);
        });
        last(uid).filter(Entry::ongoing).ifPresent(entry -> {
            entry.tenure = entry.tenure.withEpoch(facts.epoch());
            if (facts.ended() || main.map(ContainerStatus::getState).map(ContainerState::getRunning).isEmpty()) {
                unconfirmed(entry, "the pod's status no longer shows the container running, and has no exit time");
            }
        });
    }

    /** The pod is gone from the API server. */
    void podRemoved(Pod pod) {
        last(String.valueOf(pod.getMetadata().getUid())).filter(Entry::ongoing)
                .ifPresent(entry -> unconfirmed(entry, "the pod was removed before its node reported an exit"));
    }

    private void run(PodFacts pod, String slot, @Nullable ContainerState state, int restarts) {
        if (state == null) {
            return;
        }
        ContainerStateTerminated exit = state.getTerminated();
        Optional<Instant> started = time(exit != null
                ? exit.getStartedAt()
                : state.getRunning() == null ? null : state.getRunning().getStartedAt());
        if (started.isEmpty()) {
            return;
        }
        String uid = String.valueOf(pod.pod().getMetadata().getUid());
        Entry entry = entries.stream().filter(known -> known.source.equals(uid) && known.tenure.from().equals(started))
                .findFirst().orElseGet(() -> start(pod, slot, started.get(), restarts));
        Optional<Instant> finished = exit == null ? Optional.empty() : time(exit.getFinishedAt());
        if (exit != null && finished.isPresent() && entry.tenure.to().isEmpty()) {
            Optional<Attempt> attempt = Attempts.of(pod.pod(), Optional.empty()).stream()
                    .filter(each -> each.container().equals(pod.mainName()))
                    .filter(each -> each.finishedAt().equals(exit.getFinishedAt())).findFirst();
            boolean stopped = attempt.filter(each -> each.result() == RunResult.Interrupted).isPresent();
            entry.tenure = entry.tenure.ended(finished, State.ENDED,
                    stopped ? "Stopped" : Objects.requireNonNullElse(exit.getReason(), "Exited"),
                    attempt.map(Attempt::message).orElse(""));
        }
    }

    private Entry start(PodFacts pod, String slot, Instant started, int restarts) {
        String uid = String.valueOf(pod.pod().getMetadata().getUid());
        Optional<Entry> before = last(uid).filter(entry -> entry.position.isBefore(started));
        before.filter(Entry::ongoing).ifPresent(entry -> entry.tenure = entry.tenure.ended(Optional.empty(),
                State.ENDED, "Restarted", "the node restarted the container; its exit was not observed"));
        Entry entry = add(uid, started,
                new Tenure(slot, pod.pod().getMetadata().getName(),
                        Objects.requireNonNullElse(pod.pod().getSpec().getNodeName(), ""), pod.epoch(),
                        Optional.of(started), Optional.empty(), State.ONGOING,
                        before.map(known -> restarts > known.restarts + 1 ? Predecessor.MISSED : Predecessor.DIRECT)
                                .orElse(Predecessor.UNRELATED),
                        "", ""));
        entry.restarts = restarts;
        return entry;
    }

    /** Takes a state of a guard's Lease. */
    void lease(LeaseRecord record, String slot, Instant now) {
        String holder = record.get(Field.HOLDER);
        Optional<Instant> acquired = time(record.get(Field.ACQUIRED));
        Optional<Instant> renewed = time(record.get(Field.RENEWED));
        if (holder.isEmpty()) {
            // A free Lease still shows when its last holder acquired it.
            ended(record, slot, record.epoch(), acquired, renewed, now);
            return;
        }
        Entry entry = last(LEASE + slot)
                .filter(known -> known.ongoing() && known.tenure.pod().equals(holder)
                        && known.tenure.from().equals(acquired))
                .orElseGet(() -> granted(record, slot, acquired, now));
        entry.tenure = entry.tenure.withEpoch(record.epoch());
        if (!entry.renewed.equals(renewed)) {
            entry.renewed = renewed;
            entry.overdue = now.plus(record.writeInterval()).plus(new WitnessedLease(record).shortened().duration());
        }
    }

    /** The Lease is gone from the API server. */
    void leaseRemoved(String slot) {
        last(LEASE + slot).filter(Entry::ongoing)
                .ifPresent(entry -> unconfirmed(entry, "the Lease was deleted while the pod held it"));
    }

    private Entry granted(LeaseRecord record, String slot, Optional<Instant> acquired, Instant now) {
        String previous = record.get(Field.PREVIOUS_HOLDER);
        // A gap of 0 was cut off there, because the two nodes' clocks disagree.
        Optional<Instant> previousEnd = acquired.filter(_ -> record.number(Field.GAP_MILLIS) > 0)
                .map(at -> at.minus(Duration.ofMillis(record.number(Field.GAP_MILLIS))));
        // Epochs that are skipped were granted in another cluster, or while this controller's watch was down.
        long previousEpoch = last(LEASE + slot).map(known -> known.tenure)
                .filter(known -> known.pod().equals(previous)
                        && (known.epoch() == record.previousEpoch() || known.state() == State.ENDED))
                .map(Tenure::epoch).orElse(0L);
        ended(record, slot, previousEpoch, Optional.empty(), previousEnd, now);
        Predecessor predecessor = last(LEASE + slot).map(known -> known.tenure)
                .map(known -> known.state() == State.ENDED && known.pod().equals(previous)
                        && (known.epoch() == 0 || known.epoch() == record.previousEpoch())
                                ? Predecessor.DIRECT
                                : Predecessor.MISSED)
                .orElse(Predecessor.UNRELATED);
        return append(slot, acquired.orElse(now), new Tenure(slot, record.get(Field.HOLDER), record.get(Field.NODE),
                record.epoch(), acquired, Optional.empty(), State.ONGOING, predecessor, "", ""));
    }

    /** Records the end of the Lease's previous holder, which had that epoch (0 if unknown). */
    private void ended(LeaseRecord record, String slot, long epoch, Optional<Instant> from, Optional<Instant> to,
            Instant now) {
        String pod = record.get(Field.PREVIOUS_HOLDER);
        Optional<Entry> last = last(LEASE + slot);
        Optional<Entry> same = last
                .filter(known -> epoch > 0 && known.tenure.epoch() == epoch && known.tenure.pod().equals(pod));
        if (same.isEmpty()) {
            last.filter(Entry::ongoing).ifPresent(entry -> unconfirmed(entry, "the end of its lease was not observed"));
        }
        if (pod.isEmpty() || same.filter(entry -> entry.tenure.state() == State.ENDED).isPresent()) {
            return;
        }
        String cause = record.reportedCause();
        Entry entry = same.orElseGet(() -> append(slot, from.or(() -> to).orElse(now),
                new Tenure(slot, pod, record.get(Field.CAUSE).equals("expired") ? record.get(Field.LOST_NODE) : "",
                        epoch, from, to,
                        State.ENDED,
                        last.map(known -> known.tenure.state() == State.ENDED && epoch == record.epoch()
                                && known.tenure.epoch() == record.previousEpoch()
                                        ? Predecessor.DIRECT
                                        : Predecessor.MISSED)
                                .orElse(Predecessor.UNRELATED),
                        "", "")));
        entry.tenure = entry.tenure.ended(to, State.ENDED, cause.isEmpty() ? "released" : cause, switch (cause) {
            case "expired" -> "the lease expired; the end shown is its last renewal";
            case "renewal-failed" -> "the gate stopped the program because the lease could not be renewed";
            case "drill" -> "a drill stopped the renewals; the end shown is the last one";
            case "crashed" -> "the container was killed";
            case "switchover" -> "handed over on request";
            default -> "the program stopped, and the lease was released";
        });
    }

    /** Oldest first. */
    List<Tenure> list(Instant now) {
        return entries.stream()
                .map(entry -> entry.ongoing() && now.isAfter(entry.overdue)
                        ? entry.tenure.ended(entry.renewed, State.UNCONFIRMED, "NotRenewed",
                                "no renewal was observed for a whole lease duration")
                        : entry.tenure)
                .toList();
    }

    /** From when on no tenure has been dropped, for a controller that has been watching since {@code started}. */
    Instant completeSince(Instant started) {
        Instant since = storedSince.orElse(started);
        return since.isAfter(forgottenUntil) ? since : forgottenUntil;
    }

    /** Drops the oldest of those that have ended, until so many are left. */
    void trim(int most) {
        List<Entry> ended = entries.stream().filter(entry -> !entry.ongoing()).toList();
        for (Entry entry : ended.subList(0, Math.max(0, ended.size() - most))) {
            entries.remove(entry);
            forgottenUntil = entry.end().isAfter(forgottenUntil) ? entry.end() : forgottenUntil;
        }
    }

    /** A Lease's grants are in the order in which they were seen, whatever the nodes' clocks say. */
    private Entry append(String slot, Instant position, Tenure tenure) {
        return add(LEASE + slot,
                last(LEASE + slot).map(entry -> entry.position).filter(position::isBefore).orElse(position), tenure);
    }

    private Entry add(String source, Instant position, Tenure tenure) {
        boolean afterUnobserved = unobserved.contains(tenure.slot()) && entries.stream()
                .noneMatch(known -> known.tenure.slot().equals(tenure.slot()) && known.end().isAfter(position));
        if (afterUnobserved) {
            unobserved = unobserved.stream().filter(slot -> !slot.equals(tenure.slot()))
                    .collect(Collectors.toUnmodifiableSet());
        }
        Entry entry = new Entry(source, position, afterUnobserved ? tenure.after(Predecessor.MISSED) : tenure);
        entries.add(entry);
        entries.sort(Comparator.comparing(each -> each.position));
        return entry;
    }

    private Optional<Entry> last(String source) {
        return entries.reversed().stream().filter(entry -> entry.source.equals(source)).findFirst();
    }

    private static void unconfirmed(Entry entry, String why) {
        entry.tenure = entry.tenure.ended(Optional.empty(), State.UNCONFIRMED, "Unconfirmed", why);
    }

    /** Container runtimes report 1970 for what never happened. */
    private static Optional<Instant> time(@Nullable String text) {
        return Timestamps.parse(text).filter(Instant.EPOCH::isBefore);
    }
}
