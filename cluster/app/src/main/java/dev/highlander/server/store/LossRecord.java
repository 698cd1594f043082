package dev.highlander.server.store;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored record of the last loss of changes; see {@link LostChanges}.
 *
 * @param reports by server, the last revision that it had seen
 * @param writer the process that repairs the objects; empty until one is chosen
 * @param time when it was chosen, in seconds since 1970. Nothing that was lost happened later
 * @param complete whether the writer knows all that any server has done
 * @param backfills the commands for the scheduled times that are given up
 * @param done whether the objects are repaired
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record LossRecord(Map<String, Long> reports, String writer, long time, boolean complete, List<String> backfills,
        boolean done) {
    static final Key KEY = new Key("highlander:cluster", "", "lost-changes");
    static final LossRecord NEW = new LossRecord(Map.of(), "", 0, false, List.of(), false);
    /** Long enough for a leader to be elected, and to notify. */
    private static final Duration REPORTED_FOR = Duration.ofMinutes(15);
    /** A notification has room for so many. */
    private static final int LISTED_BACKFILLS = 2;
    private static final String STORE_COMMAND = "highlander store";

    /** The record of a restore or a repair by {@code highlander store}, which has marked the objects itself. */
    static LossRecord ofRestore(Instant until, List<String> backfills) {
        return new LossRecord(Map.of(), STORE_COMMAND, until.getEpochSecond(), false, backfills, true);
    }

    static LossRecord of(Entry entry) {
        return Json.mapper().convertValue(Json.readObject(entry.bytes()), LossRecord.class);
    }

    /** What to tell the operator, if there has just been a loss. */
    public static Optional<String> problem(View objects, Instant now) {
        Entry entry = objects.get(KEY);
        LossRecord loss = entry == null ? NEW : of(entry);
        return loss.done && now.isBefore(loss.until().plus(REPORTED_FOR))
                ? Optional.of(loss.describe())
                : Optional.empty();
    }

    Instant until() {
        return Instant.ofEpochSecond(time);
    }

    long highestReport() {
        return reports.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    LossRecord withReport(String server, Revision seen) {
        Map<String, Long> all = new TreeMap<>(reports);
        all.put(server, seen.value());
        return new LossRecord(all, writer, time, complete, backfills, done);
    }

    LossRecord finished() {
        return new LossRecord(reports, writer, time, complete, backfills, true);
    }

    /** The compare-and-swap that stores it. */
    Change replacing(@Nullable Entry stored) {
        ObjectNode json = Json.mapper().valueToTree(this);
        json.putObject("metadata").put("name", KEY.name());
        SplitObject split = SplitObject.encode(json);
        Document document = new Document(split.head(), split.tail(), new Index("", Map.of(), List.of(), Map.of()));
        return stored == null ? Change.create(KEY, document) : Change.update(KEY, stored.modified(), document);
    }

    private String describe() {
        String loss = "the database has lost changes from before " + until();
        if (backfills.isEmpty()) {
            return loss + "; no scheduled time is repeated or given up. Use synchronous replication";
        }
        int listed = Math.min(backfills.size(), LISTED_BACKFILLS);
        String others = writer.equals(STORE_COMMAND) ? "; `" + STORE_COMMAND + "` has printed " : "; the log has ";
        return loss + ". Times that may have run count as missed; if they have not: "
                + String.join("; ", backfills.subList(0, listed))
                + (listed < backfills.size() ? others + (backfills.size() - listed) + " more" : "");
    }
}
