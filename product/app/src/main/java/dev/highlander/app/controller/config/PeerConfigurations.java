package dev.highlander.app.controller.config;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether the controllers of a tenant run the same workloads, from entries that each publishes. No I/O; not
 * thread-safe.
 *
 * <ol>
 * <li>Each controller publishes an entry with the digest of its workloads. While all agree, nothing more is written.
 * <li>A controller that sees another digest increments its own entry's counter every {@link #HEARTBEAT}. So does its
 * peer, if it is alive.
 * <li>An entry whose counter then stalls for {@link #EXPIRY} belongs to a dead controller, and is removed.
 * <li>A live peer that still differs after the grace period is a mismatch. An edit on either side restarts that period.
 * </ol>
 *
 * <p>Only the local monotonic clock is read, so clocks need not agree.
 */
final class PeerConfigurations {
    static final Duration HEARTBEAT = Duration.ofSeconds(5);
    static final Duration EXPIRY = Duration.ofSeconds(30);
    /** Above this many entries all controllers send heartbeats, so that the entries of crashed ones expire. */
    static final int MAX_IDLE_ENTRIES = 64;

    private final String key;
    private final String id;
    private final Map<String, Peer> peers = new HashMap<>();
    private String digest = "";
    private long publishedAt;

    /**
     * What a controller publishes.
     *
     * @param beat changes with every write
     */
    record Entry(String id, String digest, long beat) {
        static Optional<Entry> parse(String text) {
            String[] words = text.split(" ", -1);
            return words.length == 3 && words[2].matches("[0-9]{1,18}")
                    ? Optional.of(new Entry(words[0], words[1], Long.parseLong(words[2])))
                    : Optional.empty();
        }

        String text() {
            return id + " " + digest + " " + beat;
        }
    }

    /**
     * What to do now.
     *
     * @param publish this controller's entry, if it is to be written
     * @param expired keys of entries to remove
     * @param differing live peers with other workloads, by id
     */
    record Decision(Optional<Entry> publish, Set<String> expired, List<Entry> differing) {}

    /** A peer from which heartbeats are expected: since when, and when the last one came. */
    private record Peer(Entry entry, long since, long heardAt, boolean reported) {}

    /**
     * Creates the state of one controller.
     *
     * @param key the key of its own entry; unique to this process, as two on one host may have the same id
     */
    PeerConfigurations(String key, String id) {
        this.key = key;
        this.id = id;
    }

    /**
     * Processes the current entries.
     *
     * @param own the digest of this controller's workloads
     * @param grace how long an edit may take to reach every controller
     * @param now monotonic nanoseconds
     */
    Decision observe(Map<String, Entry> entries, String own, Duration grace, long now) {
        boolean edited = !own.equals(digest);
        digest = own;
        Map<String, Peer> before = Map.copyOf(peers);
        peers.clear();
        entries.forEach((other, entry) -> {
            if (!other.equals(key) && (!entry.digest.equals(own) || entries.size() > MAX_IDLE_ENTRIES)) {
                Peer known = before.getOrDefault(other, new Peer(entry, now, now, false));
                long since = edited || !entry.digest.equals(known.entry.digest) ? now : known.since;
                long heardAt = entry.equals(known.entry) ? known.heardAt : now;
                peers.put(other, new Peer(entry, since, heardAt,
                        !entry.digest.equals(own) && (known.reported || heardAt - since >= grace.toNanos())));
            }
        });
        Entry mine = entries.get(key);
        boolean due = mine == null || !mine.digest.equals(own)
                || (!peers.isEmpty() && now - publishedAt >= HEARTBEAT.toNanos());
        if (due) {
            publishedAt = now;
        }
        Set<String> expired = peers.entrySet().stream()
                .filter(peer -> now - peer.getValue().heardAt >= EXPIRY.toNanos()).map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return new Decision(due ? Optional.of(new Entry(id, own, mine == null ? 0 : mine.beat + 1)) : Optional.empty(),
                expired, peers.entrySet().stream()
                        .filter(peer -> peer.getValue().reported && !expired.contains(peer.getKey()))
                        .map(peer -> peer.getValue().entry).sorted(Comparator.comparing(Entry::id)).toList());
    }
}
