package dev.highlander.ownership.raft.internal.storage;

import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * What can be read of one file of the log.
 *
 * @param first the index of its first entry, by its name
 * @param open whether it was still being appended to
 * @param last its last readable entry; the index is {@code first - 1} if there is none
 * @param readable its bytes up to the end of that entry
 * @param tail what follows them
 * @param hasMembership whether a readable entry lists the members
 */
record Segment(Path path, long first, boolean open, TermIndex last, ByteString readable, Tail tail,
        boolean hasMembership) {
    enum Tail {
        /** Nothing, or preallocated zeros. */
        CLEAN,
        /** The beginning of one record, then zeros or the file's end. */
        TORN,
        DAMAGED
    }

    boolean isEmpty() {
        return last.getIndex() < first;
    }
}
