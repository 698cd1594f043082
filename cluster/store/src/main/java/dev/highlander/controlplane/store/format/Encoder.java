package dev.highlander.controlplane.store.format;

import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Encodes events and entries in the newest format version into a growing buffer. Not thread-safe.
 *
 * <p>Numbers are unsigned LEB128. An ASCII string is {@code 2 * length} followed by one byte per character. Any other
 * string is {@code 2 * length + 1} followed by its UTF-16 units, so every string round-trips exactly.
 */
public final class Encoder {
    /** The version that this class writes. */
    public static final int VERSION = 1;

    static final int DELETED = 0;
    static final int CREATED = 1;
    static final int UPDATED = 2;

    private static final int SMALLEST = 64 * 1024;
    private static final int LARGEST_KEPT = 4 * 1024 * 1024;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(SMALLEST);

    /** Clears the buffer and reserves {@code room} bytes for a header. An oversized buffer is released. */
    public void reset(int room) {
        if (buffer.capacity() > LARGEST_KEPT) {
            buffer = ByteBuffer.allocateDirect(SMALLEST);
        }
        buffer.clear().position(room);
    }

    /** The number of bytes written, including the reserved header. */
    public int size() {
        return buffer.position();
    }

    /** The bytes written, including the reserved header; valid until the next {@link #reset}. */
    public ByteBuffer written() {
        return buffer.flip();
    }

    /** Writes a batch: the first revision, the number of events, the events. */
    public void batch(List<Event> events) {
        number(events.getFirst().revision().value());
        number(events.size());
        events.forEach(this::event);
    }

    /**
     * Writes an event's kind, key and document. The revision is not encoded, so events can be regrouped into other
     * batches.
     */
    public void event(Event event) {
        Entry current = event.current();
        if (current == null) {
            octet(DELETED);
            key(event.key());
        } else {
            octet(event.previous() == null ? CREATED : UPDATED);
            key(event.key());
            document(current.document());
        }
    }

    /** Writes an entry of a snapshot: its key, its two revisions, its document. */
    public void entry(Entry entry) {
        key(entry.key());
        number(entry.created().value());
        number(entry.modified().value());
        document(entry.document());
    }

    private void key(Key key) {
        string(key.collection());
        string(key.namespace());
        string(key.name());
    }

    private void document(Document document) {
        bytes(document.head());
        bytes(document.tail());
        Index index = document.index();
        string(index.uid());
        strings(index.labels());
        number(index.owners().size());
        index.owners().forEach(this::string);
        strings(index.fields());
    }

    private void strings(Map<String, String> map) {
        number(map.size());
        map.forEach((name, value) -> {
            string(name);
            string(value);
        });
    }

    /** Writes a number that is not negative. */
    public void number(long value) {
        ensure(10);
        long rest = value;
        while (rest > 0x7F) {
            buffer.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        buffer.put((byte) rest);
    }

    private void octet(int value) {
        ensure(1);
        buffer.put((byte) value);
    }

    private void bytes(byte[] bytes) {
        number(bytes.length);
        ensure(bytes.length);
        buffer.put(bytes);
    }

    private void string(String string) {
        int length = string.length();
        boolean ascii = true;
        for (int i = 0; i < length && ascii; i++) {
            ascii = string.charAt(i) < 0x80;
        }
        number(length * 2L + (ascii ? 0 : 1));
        ensure(ascii ? length : length * 2);
        for (int i = 0; i < length; i++) {
            if (ascii) {
                buffer.put((byte) string.charAt(i));
            } else {
                buffer.putChar(string.charAt(i));
            }
        }
    }

    private void ensure(int more) {
        if (buffer.remaining() < more) {
            int needed = Math.addExact(buffer.position(), more);
            ByteBuffer larger = ByteBuffer
                    .allocateDirect((int) Math.min(Integer.MAX_VALUE - 8L, Math.max(needed, buffer.capacity() * 2L)));
            buffer = larger.put(buffer.flip());
        }
    }
}
