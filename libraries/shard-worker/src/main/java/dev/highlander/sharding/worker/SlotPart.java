package dev.highlander.sharding.worker;

import dev.highlander.reconcile.informer.Part;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Expresses slots as an informer's shard selector. Applies only to UID keys, whose ring position is the upper half of
 * the hash that the API server shards by.
 *
 * @param slots the slots; may be empty
 */
record SlotPart(SlotSet slots) implements Part {
    /** Keeps the URL within the 8 KiB that proxies accept, at the cost of receiving some other workers' objects. */
    private static final int MOST_RANGES = 64;
    /** Selects nothing in practice: a range cannot be empty, but no known UID has this hash. */
    private static final String NOTHING = range("0x0000000000000000", "0x0000000000000001");

    @Override
    public String selector() {
        List<HashRange> ranges = slots.cover(MOST_RANGES);
        return ranges.isEmpty()
                ? NOTHING
                : ranges.stream().map(range -> range(hash(range.start()), hash(range.end() + 1)))
                        .collect(Collectors.joining("||"));
    }

    private static String range(String start, String end) {
        return "shardRange(object.metadata.uid,'" + start + "','" + end + "')";
    }

    private static String hash(long position) {
        return String.format(Locale.ROOT, "0x%08x00000000", position);
    }

    @Override
    public boolean has(String uid) {
        return slots.contains(SlotSet.slotOf(KeyRule.Uid.position(uid)));
    }

    @Override
    public @Nullable Part minus(Part other) {
        SlotSet rest = other instanceof SlotPart part ? slots.minus(part.slots) : slots;
        return rest.isEmpty() ? null : new SlotPart(rest);
    }
}
