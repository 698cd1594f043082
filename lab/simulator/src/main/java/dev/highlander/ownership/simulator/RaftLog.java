package dev.highlander.ownership.simulator;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A simulated node's persistent Raft state: term, vote, log and snapshot. Log indexes start at 1. */
final class RaftLog {
    private final List<RaftEntry> entries = new ArrayList<>();
    private long term;
    private @Nullable String vote;
    private long base;
    private long baseTerm;
    private RaftConf baseConf = RaftConf.NOBODY;
    private byte @Nullable [] snapshot;
    /** The last index that would survive a crash. */
    private long written;
    private boolean open;

    /** Whether the node has a log. False for a new node, and for one that has lost its log. */
    boolean isOpen() {
        return open;
    }

    /** Creates an empty log with the initial configuration. */
    void open(RaftConf begun) {
        forget();
        baseConf = begun;
        open = true;
    }

    void forget() {
        entries.clear();
        term = 0;
        vote = null;
        base = 0;
        baseTerm = 0;
        baseConf = RaftConf.NOBODY;
        snapshot = null;
        written = 0;
        open = false;
    }

    /** Drops the entries that were not yet durable. */
    void crash() {
        truncate(Math.max(written, base) + 1);
    }

    long term() {
        return term;
    }

    @Nullable
    String vote() {
        return vote;
    }

    /** Moves to a higher term, and clears the vote. */
    void raise(long next) {
        term = next;
        vote = null;
    }

    void vote(@Nullable String candidate) {
        vote = candidate;
    }

    /** The snapshot's last index, which precedes the first retained entry. */
    long base() {
        return base;
    }

    long baseTerm() {
        return baseTerm;
    }

    RaftConf baseConf() {
        return baseConf;
    }

    byte @Nullable [] snapshot() {
        return snapshot;
    }

    long last() {
        return base + entries.size();
    }

    long lastTerm() {
        return entries.isEmpty() ? baseTerm : entries.getLast().term();
    }

    long written() {
        return Math.max(base, written);
    }

    void written(long index) {
        written = Math.max(written, index);
    }

    /** The term of the entry at an index; -1 if unknown. */
    long termAt(long index) {
        if (index == base) {
            return baseTerm;
        }
        RaftEntry entry = entry(index);
        return entry == null ? -1 : entry.term();
    }

    @Nullable
    RaftEntry entry(long index) {
        return index <= base || index > last() ? null : entries.get((int) (index - base - 1));
    }

    /** Up to {@code most} entries, starting at an index. */
    List<RaftEntry> from(long index, int most) {
        int start = (int) (index - base - 1);
        return List.copyOf(entries.subList(start, Math.min(entries.size(), start + most)));
    }

    void append(RaftEntry entry) {
        if (entry.index() != last() + 1) {
            throw new IllegalStateException(entry + " after index " + last());
        }
        entries.add(entry);
    }

    void truncate(long from) {
        if (from <= last()) {
            entries.subList((int) (from - base - 1), entries.size()).clear();
            written = Math.min(written, from - 1);
        }
    }

    /** The latest configuration in the log. */
    RaftConf conf() {
        return confAt(last());
    }

    /** The index of the latest configuration entry. */
    long confIndex() {
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (entries.get(i).conf() != null) {
                return entries.get(i).index();
            }
        }
        return base;
    }

    RaftConf confAt(long index) {
        for (int i = (int) (index - base) - 1; i >= 0; i--) {
            RaftConf conf = entries.get(i).conf();
            if (conf != null) {
                return conf;
            }
        }
        return baseConf;
    }

    /** Replaces the entries up to and including an index with a snapshot. */
    void compact(long index, byte[] state) {
        long termThere = termAt(index);
        baseConf = confAt(index);
        entries.subList(0, (int) (index - base)).clear();
        base = index;
        baseTerm = termThere;
        snapshot = state;
    }

    /**
     * Installs a leader's snapshot. Later entries are kept only if the log matches the snapshot's last index and term.
     */
    void install(long index, long termThere, RaftConf conf, byte[] state) {
        if (termAt(index) == termThere && index >= base) {
            entries.subList(0, (int) (index - base)).clear();
        } else {
            entries.clear();
        }
        base = index;
        baseTerm = termThere;
        baseConf = conf;
        snapshot = state;
        written = Math.min(Math.max(written, index), last());
    }
}
