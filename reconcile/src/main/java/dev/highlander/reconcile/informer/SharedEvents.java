package dev.highlander.reconcile.informer;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Events read lately, by their bytes: when several informers of one process follow the same objects, the first reads an event and the
 * others have it for a comparison of bytes. They then hold the same object, too, and not one each.
 */
final class SharedEvents {
    /** Informers are rarely further apart than this. A power of two. */
    private static final int KEPT = 1024;

    /** Events of more bytes have the first places only, so that a thousand large ones are never kept. */
    private static final int LARGE = 8 << 10;

    private static final int LARGE_KEPT = 64;

    /** What bytes are read as. */
    record Form<T>(Class<T> type, Omissions omissions) {
        private static final Map<Form<?>, Form<?>> ALL = new ConcurrentHashMap<>();

        /** The one form of a type and omissions, so that forms can be told apart as objects. */
        @SuppressWarnings("unchecked")
        static <T> Form<T> of(Class<T> type, Omissions omissions) {
            return (Form<T>) ALL.computeIfAbsent(new Form<>(type, omissions), form -> form);
        }
    }

    // The bytes are copied, for a transport may use its buffers again.
    @SuppressWarnings("ArrayRecordComponent")
    private record Known(Form<?> form, byte[] bytes, ListWatch.Change<?> change) {}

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
    static <T> ListWatch.Change<T> read(Form<T> form, byte[] bytes, int offset, int length, Decoder<T> decoder)
            throws IOException {
        Slot slot = slot(form, bytes, offset, length);
        slot.lock.lock();
        try {
            Known known = slot.known;
            if (known != null && known.form() == form
                    && Arrays.equals(known.bytes(), 0, known.bytes().length, bytes, offset, offset + length)) {
                return (ListWatch.Change<T>) known.change();
            }
            ListWatch.Change<T> change = decoder.decode(bytes, offset, length);
            slot.known = new Known(form, Arrays.copyOfRange(bytes, offset, offset + length), change);
            return change;
        } finally {
            slot.lock.unlock();
        }
    }

    /** By the form, too: informers that read the same bytes differently would take each other's place. */
    private static Slot slot(Form<?> form, byte[] bytes, int offset, int length) {
        CRC32C sum = new CRC32C();
        sum.update(bytes, offset, length);
        int hash = (int) sum.getValue() + System.identityHashCode(form);
        return RECENT[hash & ((length > LARGE ? LARGE_KEPT : KEPT) - 1)];
    }
}
