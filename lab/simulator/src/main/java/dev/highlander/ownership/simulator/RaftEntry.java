package dev.highlander.ownership.simulator;

import dev.highlander.ownership.raft.state.CommandCodec;
import org.jspecify.annotations.Nullable;

/** A Raft log entry. All replicas share the same instance, so entries can be compared by identity. */
final class RaftEntry {
    private final long term;
    private final long index;
    private final RaftPeer author;
    private final @Nullable RaftConf conf;
    private final CommandCodec.@Nullable Logged command;

    private RaftEntry(long term, long index, RaftPeer author, @Nullable RaftConf conf,
            CommandCodec.@Nullable Logged command) {
        this.term = term;
        this.index = index;
        this.author = author;
        this.conf = conf;
        this.command = command;
    }

    /** The no-op entry that a new leader appends. */
    static RaftEntry first(long term, long index, RaftPeer author) {
        return new RaftEntry(term, index, author, null, null);
    }

    static RaftEntry of(long term, long index, RaftPeer author, RaftConf conf) {
        return new RaftEntry(term, index, author, conf, null);
    }

    static RaftEntry of(long term, long index, RaftPeer author, CommandCodec.Logged command) {
        return new RaftEntry(term, index, author, null, command);
    }

    long term() {
        return term;
    }

    long index() {
        return index;
    }

    /** Whether the given process appended this entry as leader. */
    boolean isBy(RaftPeer process) {
        return author.equals(process);
    }

    /** The new configuration; null unless this is a configuration entry. */
    @Nullable
    RaftConf conf() {
        return conf;
    }

    CommandCodec.@Nullable Logged command() {
        return command;
    }

    @Override
    public String toString() {
        Object what = conf != null ? conf : command != null ? command.command() : "first";
        return term + "." + index + " " + what;
    }
}
