package dev.highlander.ownership.raft.state;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A group's deterministic state machine, which holds its leases and its map. The same commands with the same timestamps
 * produce the same state on every replica. It reads no clock, and is not thread-safe.
 *
 * <p><b>Epochs follow terms.</b> A grant's epoch is the term of its log entry or, if that is not above the lease's last
 * epoch, the last epoch plus one. Epochs therefore increase with every grant, and are never below the term in which
 * they were granted.
 *
 * <p><b>Format versions.</b> A newer release may have commands that an older one cannot apply. The group adopts a
 * version only after all members have announced support for it. The announcements are part of the replicated state.
 */
public final class GroupState {
    private static final int LONGEST_HISTORY = 200;

    private final LeaseTable leases = new LeaseTable();
    private final NavigableMap<String, MapEntry> map = new TreeMap<>();
    private final ArrayDeque<Succession> history = new ArrayDeque<>();
    private final NavigableMap<String, Integer> reads = new TreeMap<>();
    private int version = CommandCodec.OLDEST;
    private long nanos;
    /**
     * The revision of the last map write. It is tracked from version 2 on, where several writes may share a log entry.
     */
    private long revision;

    /** A command's reply, and the leases that it freed. */
    public record Outcome(Reply reply, List<LeaseName> freed) {}

    /** An immutable copy of the whole state. */
    record Snapshot(int version, long nanos, List<LeaseTable.Entry> leases, Collection<MapEntry> map,
            Collection<Succession> history, Map<String, Integer> reads, long revision) {
        Snapshot {
            leases = List.copyOf(leases);
            map = List.copyOf(map);
            history = List.copyOf(history);
            reads = Collections.unmodifiableMap(new TreeMap<>(reads));
        }
    }

    /** Applies a command. */
    public Outcome apply(Command command, Stamp stamp) {
        // A leader may append concurrent commands in a different order than it timestamped them.
        nanos = Math.max(nanos, stamp.nanos());
        return switch (command) {
            case Command.Leases(List<LeaseRequest> steps) -> leases(steps, stamp);
            case Command.Put put -> new Outcome(put(put, stamp), List.of());
            case Command.Remove remove -> new Outcome(remove(remove), List.of());
            case Command.Announce(String member, int newest) -> {
                reads.put(member, newest);
                yield new Outcome(new Reply.Wrote(true, null), List.of());
            }
            case Command.Adopt adopt -> new Outcome(new Reply.Wrote(adopt(adopt), null), List.of());
        };
    }

    /** Returns the state of a lease at the given group time. */
    public Lease lease(LeaseName name, long now) {
        return read(name, Math.max(now, nanos));
    }

    /** Returns whether the map has any entry. */
    public boolean usesMap() {
        return !map.isEmpty();
    }

    /** Returns an entry of the map, or null if there is none. */
    public @Nullable MapEntry get(String key) {
        return map.get(key);
    }

    /** Returns the map entries whose keys have this prefix, sorted by key. */
    public List<MapEntry> list(String prefix) {
        return map.tailMap(prefix, true).values().stream().takeWhile(entry -> entry.key().startsWith(prefix)).toList();
    }

    /** Returns the last 200 ownership changes, oldest first. */
    public List<Succession> history() {
        return List.copyOf(history);
    }

    /** Returns the group time of the latest command, in nanoseconds. */
    public long nanos() {
        return nanos;
    }

    /** Returns the format version that the group has adopted. */
    public int version() {
        return version;
    }

    /** Returns the highest format version that each member has announced, by member id. */
    public Map<String, Integer> announced() {
        return Map.copyOf(reads);
    }

    /** Returns the highest format version that all the given members have announced, but at least the adopted one. */
    public int readBy(Collection<String> members) {
        return Math.max(version,
                members.stream().mapToInt(member -> reads.getOrDefault(member, CommandCodec.OLDEST)).min()
                        .orElse(version));
    }

    /** Ends all leases of a restored state, whose holders may have been replaced since it was saved. */
    public void revokeLeases() {
        leases.entries(nanos).forEach(lease -> leases
                .restore(new LeaseTable.Entry(lease.name(), lease.epoch(), lease.holder(), true, null, Duration.ZERO),
                        nanos));
    }

    /**
     * Returns the revision of the last write to the map, if that is ahead of the log's index; otherwise any lower
     * number.
     */
    public long revision() {
        return revision;
    }

    Snapshot snapshot() {
        return new Snapshot(version, nanos, leases.entries(nanos), map.values(), history, reads, revision);
    }

    static GroupState restore(Snapshot kept) {
        GroupState state = new GroupState();
        state.nanos = kept.nanos();
        kept.leases().forEach(entry -> state.leases.restore(entry, kept.nanos()));
        kept.map().forEach(entry -> state.map.put(entry.key(), entry));
        state.history.addAll(kept.history());
        state.version = kept.version();
        state.revision = kept.revision();
        state.reads.putAll(kept.reads());
        return state;
    }

    private Outcome leases(List<LeaseRequest> steps, Stamp stamp) {
        List<LeaseAnswer> answers = new ArrayList<>(steps.size());
        List<LeaseName> freed = new ArrayList<>(0);
        for (LeaseRequest step : steps) {
            LeaseAnswer answer = step instanceof LeaseRequest.Acquire acquire
                    ? acquire(acquire, stamp)
                    : leases.apply(step, nanos);
            answers.add(answer);
            if (step instanceof LeaseRequest.Advance
                    || (answer instanceof LeaseAnswer.Released(boolean byThis) && byThis)) {
                freed.add(step.lease());
            }
        }
        return new Outcome(new Reply.Leases(answers), freed);
    }

    private LeaseAnswer acquire(LeaseRequest.Acquire request, Stamp stamp) {
        Lease before = read(request.lease(), nanos);
        boolean granted = before.holder() == null
                && (before.successor() == null || before.successor().equals(request.holder().name()));
        if (granted && stamp.term() > before.epoch().value() + 1) {
            leases.apply(new LeaseRequest.Advance(request.lease(), new Epoch(stamp.term() - 1)), nanos);
        }
        LeaseAnswer answer = leases.apply(request, nanos);
        if (answer instanceof LeaseAnswer.Granted(Epoch epoch) && epoch.isAfter(before.epoch())) {
            history.addLast(new Succession(request.lease(), epoch, request.holder(), stamp.wallMillis()));
            if (history.size() > LONGEST_HISTORY) {
                history.removeFirst();
            }
        }
        return answer;
    }

    private Lease read(LeaseName name, long now) {
        if (leases.apply(new LeaseRequest.Read(name), now) instanceof LeaseAnswer.State(Lease lease)) {
            return lease;
        }
        throw new IllegalStateException("lease " + name + ": a read did not return the lease's state");
    }

    private Reply put(Command.Put put, Stamp stamp) {
        MapEntry present = map.get(put.key());
        if (!put.condition().holds(present == null ? 0 : present.revision())) {
            return new Reply.Wrote(false, present);
        }
        if (version >= CommandCodec.BATCHES) {
            revision = Math.max(revision + 1, stamp.index());
        }
        MapEntry written = new MapEntry(put.key(), put.value(), Math.max(revision, stamp.index()));
        map.put(put.key(), written);
        return new Reply.Wrote(true, written);
    }

    private Reply remove(Command.Remove remove) {
        MapEntry present = map.get(remove.key());
        if (!remove.condition().holds(present == null ? 0 : present.revision())) {
            return new Reply.Wrote(false, present);
        }
        map.remove(remove.key());
        return new Reply.Wrote(true, null);
    }

    private boolean adopt(Command.Adopt adopt) {
        if (adopt.version() <= version || adopt.version() > readBy(adopt.members())) {
            return false;
        }
        version = adopt.version();
        reads.keySet().retainAll(adopt.members());
        return true;
    }
}
