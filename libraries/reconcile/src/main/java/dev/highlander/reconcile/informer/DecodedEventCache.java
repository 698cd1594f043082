package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A process-wide cache of recently decoded watch events, keyed by their bytes. When several informers watch the same
 * objects, only the first decodes an event. The others pay for a checksum and a comparison, and share the decoded
 * object.
 */
final class DecodedEventCache {
    /** The number of slots, a power of two. Informers rarely lag each other by more events. */
    private static final int KEPT = 1024;

    /** Events above this size in bytes use only the first {@link #LARGE_KEPT} slots, to bound memory. */
    private static final int LARGE = 8 << 10;

    private static final int LARGE_KEPT = 64;
    /** The prefix length in bytes that contains an event's uid and resourceVersion, unless its names are very long. */
    private static final int BEGINNING = 384;

    /** The type and omissions with which an event is decoded. */
    record Form<T>(Class<T> type, Omissions omissions) {
        private static final Map<Form<?>, Form<?>> ALL = new ConcurrentHashMap<>();

        /** Returns the canonical instance, so that forms can be compared by identity. */
        @SuppressWarnings("unchecked")
        static <T> Form<T> of(Class<T> type, Omissions omissions) {
            return (Form<T>) ALL.computeIfAbsent(new Form<>(type, omissions), form -> form);
        }
    }

    /**
     * A decoded event.
     *
     * @param beginning a prefix of its bytes that identifies it uniquely
     * @param length its length in bytes
     * @param sum the CRC-32C of all its bytes
     */
    @SuppressWarnings("ArrayRecordComponent")
    private record Known(Form<?> form, byte[] beginning, int length, int sum, ListWatch.Change<?> change) {
        boolean is(byte[] bytes, int offset, int theirLength, int theirSum) {
            return length == theirLength && sum == theirSum
                    && Arrays.equals(beginning, 0, beginning.length, bytes, offset, offset + beginning.length);
        }
    }

    /** Decodes an event on a cache miss. */
    interface Decoder<T> {
        ListWatch.Change<T> decode(byte[] bytes, int offset, int length) throws IOException;
    }

    /**
     * Locked during decoding. Otherwise a trailing informer would catch up with the leading one, and from then on both
     * would decode every event.
     */
    private static final class Slot {
        final ReentrantLock lock = new ReentrantLock();

        @Nullable
        Known known;
    }

    private static final Slot[] RECENT = Stream.generate(Slot::new).limit(KEPT).toArray(Slot[]::new);

    private DecodedEventCache() {}

    /** Returns the cached event for these bytes, or decodes and caches it. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    static <T extends HasMetadata> ListWatch.Change<T> read(Form<T> form, byte[] bytes, int offset, int length,
            Decoder<T> decoder)
            throws IOException {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, offset, length);
        int sum = (int) checksum.getValue();
        Slot slot = slot(form, length, sum);
        slot.lock.lock();
        try {
            Known known = slot.known;
            if (known != null && known.form() == form && known.is(bytes, offset, length, sum)) {
                return (ListWatch.Change<T>) known.change();
            }
            ListWatch.Change<T> change = decoder.decode(bytes, offset, length);
            int kept = distinctive(change.object(), bytes, offset, length);
            slot.known = new Known(form, Arrays.copyOfRange(bytes, offset, offset + kept), length, sum, change);
            return change;
        } finally {
            slot.lock.unlock();
        }
    }

    /**
     * Returns the length of a prefix that identifies the event: uid and resourceVersion determine an object's state.
     * Full copies would live long enough for the garbage collector to have to move them.
     */
    private static int distinctive(HasMetadata object, byte[] bytes, int offset, int length) {
        ObjectMeta metadata = object.getMetadata();
        if (length <= BEGINNING || metadata == null) {
            return length;
        }
        String state = "\"uid\":\"" + metadata.getUid() + "\",\"resourceVersion\":\"" + metadata.getResourceVersion()
                + '"';
        return new String(bytes, offset, BEGINNING, StandardCharsets.ISO_8859_1).contains(state) ? BEGINNING : length;
    }

    /** Hashes the form too, so that informers that decode the same bytes differently do not evict each other. */
    private static Slot slot(Form<?> form, int length, int sum) {
        int hash = sum + System.identityHashCode(form);
        return RECENT[hash & ((length > LARGE ? LARGE_KEPT : KEPT) - 1)];
    }
}
