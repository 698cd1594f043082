package dev.highlander.cron.internal;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reads the UTC offsets of a time zone file in the format TZif, version 2 or later; see tzfile(5). It does no I/O. */
final class TzifParser {
    /** The magic, the version and 15 reserved bytes. */
    private static final int PREAMBLE_BYTES = 20;
    private static final int TYPE_BYTES = 6;
    /** Some files begin with a transition at the start of time, which Java cannot represent. */
    private static final long EARLIEST_SECOND = -100_000_000_000L;

    private record Header(int utIndicators, int standardIndicators, int leapSeconds, int transitions, int types,
            int characters) {
        static Header read(ByteBuffer data) {
            data.position(data.position() + PREAMBLE_BYTES);
            return new Header(data.getInt(), data.getInt(), data.getInt(), data.getInt(), data.getInt(), data.getInt());
        }

        /** The length of the data after this header, in which a time takes 4 or 8 bytes. */
        int dataBytes(int timeBytes) {
            return transitions * (timeBytes + 1) + types * TYPE_BYTES + characters + leapSeconds * (timeBytes + 4)
                    + standardIndicators + utIndicators;
        }
    }

    private TzifParser() {}

    static ZoneRules parse(byte[] file) throws IOException {
        if (!new String(file, StandardCharsets.ISO_8859_1).matches("(?s)TZif[2-9].*\n")) {
            throw new IOException("it is no complete TZif file of version 2 or later");
        }
        try {
            return parse(ByteBuffer.wrap(file));
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException
                | DateTimeException e) {
            throw new IOException("it is damaged: " + e, e);
        }
    }

    private static ZoneRules parse(ByteBuffer data) {
        int version1Bytes = Header.read(data).dataBytes(Integer.BYTES);
        Header header = Header.read(data.position(data.position() + version1Bytes));
        int times = data.position();
        int typeIndexes = times + header.transitions() * Long.BYTES;
        int types = typeIndexes + header.transitions();

        NavigableMap<Long, ZoneOffset> offsets = new TreeMap<>();
        offsets.put(EARLIEST_SECOND, ZoneOffset.ofTotalSeconds(data.getInt(types)));
        for (int i = 0; i < header.transitions(); i++) {
            int type = Byte.toUnsignedInt(data.get(typeIndexes + i));
            offsets.put(Math.max(EARLIEST_SECOND, data.getLong(times + i * Long.BYTES)),
                    ZoneOffset.ofTotalSeconds(data.getInt(types + type * TYPE_BYTES)));
        }
        String footer = StandardCharsets.US_ASCII.decode(data.position(times + header.dataBytes(Long.BYTES)))
                .toString();
        offsets.putAll(PosixZone.changes(footer.strip()).tailMap(offsets.lastKey(), false));
        return rules(offsets);
    }

    /** {@code offsets} has each offset under the epoch second from which it applies. */
    private static ZoneRules rules(NavigableMap<Long, ZoneOffset> offsets) {
        ZoneOffset first = offsets.firstEntry().getValue();
        ZoneOffset current = first;
        List<ZoneOffsetTransition> transitions = new ArrayList<>();
        for (Map.Entry<Long, ZoneOffset> change : offsets.entrySet()) {
            if (!change.getValue().equals(current)) {
                transitions.add(ZoneOffsetTransition.of(LocalDateTime.ofEpochSecond(change.getKey(), 0, current),
                        current, change.getValue()));
                current = change.getValue();
            }
        }
        return ZoneRules.of(first, first, List.of(), transitions, List.of());
    }
}
