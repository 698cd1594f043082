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
 * Events read lately, by their bytes: when several informers of one process follow the same objects, the first reads an event and the
 * others have it for a checksum and a comparison. They then hold the same object, too, and not one each.
 */
final class SharedEvents {
    /** Informers are rarely further apart than this. A power of two. */
    private static final int KEPT = 1024;

    /** Events of more bytes have the first places only, so that a thousand large ones are never kept. */
    private static final int LARGE = 8 << 10;

    private static final int LARGE_KEPT = 64;
    /** Within so many bytes an event names its object's uid and resourceVersion, unless the names before them are very long. */
    private static final int BEGINNING = 384;

    /** What bytes are read as. */
    record Form<T>(Class<T> type, Omissions omissions) {
        private static final Map<Form<?>, Form<?>> ALL = new ConcurrentHashMap<>();

        /** The one form of a type and omissions, so that forms can be told apart as objects. */
        @SuppressWarnings("unchecked")
        static <T> Form<T> of(Class<T> type, Omissions omissions) {
            return (Form<T>) ALL.computeIfAbsent(new Form<>(type, omissions), form -> form);
        }
    }

    /**
     * An event that was read.
     *
     * @param beginning a copy of as many of its bytes as tell it from all others
     * @param length how many it had
     * @param sum the CRC-32C of them all
     */
    @SuppressWarnings("ArrayRecordComponent")
    private record Known(Form<?> form, byte[] beginning, int length, int sum, ListWatch.Change<?> change) {
        boolean is(byte[] bytes, int offset, int theirLength, int theirSum) {
            return length == theirLength && sum == theirSum
                    && Arrays.equals(beginning, 0, beginning.length, bytes, offset, offset + beginning.length);
        }
    }

    /** Reads an event that is not known. */
    interface Decoder<T> {
        ListWatch.Change<T> decode(byte[] bytes, int offset, int length) throws IOException;
    }

    /** Locked while its event is read: who follows another informer is faster, catches up, and would from then on read all a second time. */
    private static final class Slot {
        final ReentrantLock lock = new ReentrantLock();

        @Nullable
        Known known;
    }

    private static final Slot[] RECENT = Stream.generate(Slot::new).limit(KEPT).toArray(Slot[]::new);

    private SharedEvents() {}

    /** The event that was read from such bytes, if it is still known; else what the decoder makes of them. */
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
     * How many of an event's first bytes tell it from all others: a uid at a resourceVersion is one state of one object. Whole copies
     * would live long enough for the collector to copy them again.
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

    /** By the form, too: informers that read the same bytes differently would take each other's place. */
    private static Slot slot(Form<?> form, int length, int sum) {
        int hash = sum + System.identityHashCode(form);
        return RECENT[hash & ((length > LARGE ? LARGE_KEPT : KEPT) - 1)];
    }
}
