package dev.highlander.ownership.raft.internal.storage;

import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * The readable part of one log segment file.
 *
 * @param first the index of its first entry, from the file name
 * @param open whether it was still being appended to
 * @param last its last readable entry; the index is {@code first - 1} if there is none
 * @param readable its bytes up to the end of that entry
 * @param tail what follows them
 * @param hasMembership whether a readable entry is a configuration entry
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
