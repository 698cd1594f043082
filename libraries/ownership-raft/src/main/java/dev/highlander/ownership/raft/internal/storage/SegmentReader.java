package dev.highlander.ownership.raft.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reads Ratis' segment files: a header, then records of a varint length, an entry, and the CRC-32C of both. Ratis' own
 * reader cannot tell a torn append from damage: it rejects one that zeros follow, and silently drops everything behind
 * a damaged length.
 */
final class SegmentReader {
    private static final Pattern NAME = Pattern
            .compile("log_(?:inprogress_(?<open>[0-9]{1,18})|(?<first>[0-9]{1,18})-(?<last>[0-9]{1,18}))");
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM = Integer.BYTES;
    /** Enough for 2 MiB, which no entry reaches. */
    private static final int LONGEST_VARINT = 3;
    /** Each entry begins with the protobuf tag of its term. */
    private static final byte TERM_TAG = 8;

    private final byte[] bytes;
    /** Only zeros follow this offset. */
    private final int written;

    /** Where a record's entry is. It may end beyond the file. */
    private record Frame(int body, int size) {
        int checksum() {
            return body + size;
        }

        int end() {
            return checksum() + CHECKSUM;
        }
    }

    private SegmentReader(byte[] bytes) {
        this.bytes = bytes;
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        this.written = end;
    }

    /** A group's segments, in the order of the log. */
    static List<Segment> readAll(Path log) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (Path file : DurableFiles.list(log.resolve(StoredLog.SEGMENTS))) {
            Matcher name = NAME.matcher(file.toFile().getName());
            if (name.matches()) {
                segments.add(new SegmentReader(Files.readAllBytes(file)).read(file, name));
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }

    private Segment read(Path file, Matcher name) throws IOException {
        boolean open = name.group("open") != null;
        long first = Long.parseLong(name.group(open ? "open" : "first"));
        TermIndex last = TermIndex.valueOf(0, first - 1);
        int header = Math.min(written, HEADER.length);
        if (!Arrays.equals(bytes, 0, header, HEADER, 0, header)) {
            return new Segment(file, first, open, last, ByteString.EMPTY, Segment.Tail.DAMAGED, false);
        }
        int offset = header;
        boolean hasMembership = false;
        for (Frame frame = frame(offset); frame != null && isWhole(frame); frame = frame(offset)) {
            LogEntryProto entry = LogEntryProto.parser().parseFrom(bytes, frame.body(), frame.size());
            if (entry.getIndex() != last.getIndex() + 1) {
                break;
            }
            last = TermIndex.valueOf(entry);
            hasMembership |= entry.hasConfigurationEntry();
            offset = frame.end();
        }
        Segment.Tail tail = Segment.Tail.DAMAGED;
        if (offset >= written && (open || last.getIndex() == Long.parseLong(name.group("last")))) {
            tail = Segment.Tail.CLEAN;
        } else if (open && isTorn(offset)) {
            tail = Segment.Tail.TORN;
        }
        return new Segment(file, first, open, last, ByteString.copyFrom(bytes, 0, offset), tail, hasMembership);
    }

    private boolean isTorn(int offset) {
        Frame frame = frame(offset);
        if (frame == null || frame.end() <= written) {
            return false;
        }
        // A whole record's checksum may end with zeros too, but if the record is damaged, the rest of its checksum does not match.
        return (written <= frame.checksum() || checksumMatches(frame, written - frame.checksum()))
                && !hasDamagedLength(offset);
    }

    /** Whether a record only seems incomplete: it is whole with another length, or a whole record follows. */
    private boolean hasDamagedLength(int offset) {
        for (int body = offset + 1; body <= offset + LONGEST_VARINT; body++) {
            for (int end = written; end < written + CHECKSUM; end++) {
                if (isWhole(new Frame(body, end - CHECKSUM - body))) {
                    return true;
                }
            }
        }
        return IntStream.range(offset, written).mapToObj(this::frame)
                .anyMatch(frame -> frame != null && isWhole(frame));
    }

    /** Null if no entry can be that long. */
    private @Nullable Frame frame(int offset) {
        int size = 0;
        for (int i = 0; i < LONGEST_VARINT; i++) {
            int next = offset + i < bytes.length ? bytes[offset + i] : 0;
            size |= (next & 0x7f) << (7 * i);
            if (next >= 0) {
                return new Frame(offset + i + 1, size);
            }
        }
        return null;
    }

    private boolean isWhole(Frame frame) {
        return frame.size() > 0 && frame.end() <= bytes.length && bytes[frame.body()] == TERM_TAG
                && checksumMatches(frame, CHECKSUM);
    }

    private boolean checksumMatches(Frame frame, int leadingBytes) {
        CRC32C crc = new CRC32C();
        for (int rest = frame.size(); rest > 0; rest >>>= 7) {
            crc.update(rest > 0x7f ? rest | 0x80 : rest);
        }
        crc.update(bytes, frame.body(), frame.size());
        byte[] expected = ByteBuffer.allocate(CHECKSUM).putInt((int) crc.getValue()).array();
        return Arrays.equals(expected, 0, leadingBytes, bytes, frame.checksum(), frame.checksum() + leadingBytes);
    }
}
