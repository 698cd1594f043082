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
 * What reading a store has found.
 *
 * @param root the newest state that could be read
 * @param damage why nothing after that could be read; null if that is all there is
 * @param warnings faults that lose nothing
 */
public record Contents(Root root, @Nullable String damage, List<String> warnings) {
    /** Used only where the clock is behind the store. */
    private static final long LEAP = 1_000_000_000;

    /** Copies the warnings. */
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
     * The same objects at a revision that no client can have seen.
     *
     * <p>How far a lost store had got is unknown, and the same backup may be restored twice. So the revision is the time in microseconds,
     * which grows faster than any store's revision and stays exact in JavaScript.
     *
     * @param known the highest revision known to have been used besides this state's
     */
    public Root atUnusedRevision(Revision known, Instant now) {
        long used = Math.max(known.value(), root.revision().value());
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, now);
        return new Root(new Revision(micros > used ? micros : used + LEAP), root.tree(), root.bytes());
    }
}
