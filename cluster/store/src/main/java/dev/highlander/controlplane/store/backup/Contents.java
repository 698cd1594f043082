package dev.highlander.controlplane.store.backup;

import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.timeline.Root;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading a store's files or tables.
 *
 * @param root the newest readable state
 * @param damage the corruption that stopped the read, or null if the read was complete
 * @param warnings problems that cause no data loss
 */
public record Contents(Root root, @Nullable String damage, List<String> warnings) {
    /** The number of revisions to skip if the store's revision is ahead of the clock. */
    private static final long LEAP = 1_000_000_000;

    public Contents {
        warnings = List.copyOf(warnings);
    }

    /** A state that was read without any fault. */
    public static Contents whole(Root root) {
        return new Contents(root, null, List.of());
    }

    /** SHA-256 of all keys and documents with their revisions: equal for stores that hold the same objects. */
    public String digest() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
        for (Entry entry : root.tree().slice(0, root.tree().size())) {
            byte[] document = entry.bytes();
            digest.update((entry.key() + " " + document.length + "\n").getBytes(StandardCharsets.UTF_8));
            digest.update(document);
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /**
     * Returns the same objects at a revision that no client can have seen.
     *
     * <p>The last revision of a lost store is unknown, and a backup may be restored twice. So the new revision is the
     * time in microseconds, which grows faster than any store's revision and is exact as a JavaScript number.
     *
     * @param known the highest revision known to have been used, apart from this state's
     */
    public Root atUnusedRevision(Revision known, Instant now) {
        long used = Math.max(known.value(), root.revision().value());
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, now);
        return new Root(new Revision(micros > used ? micros : used + LEAP), root.tree(), root.bytes());
    }
}
