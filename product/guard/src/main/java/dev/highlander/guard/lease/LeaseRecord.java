package dev.highlander.guard.lease;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The content of a guard's Lease object, and its transitions. A record that is derived from another keeps its version, so writing it is a compare-and-swap.
 *
 * @param version the resource version; empty for an object that is yet to be created
 * @param uid the object's; empty if it is not known
 */
public record LeaseRecord(String version, Map<Field, String> fields, String uid) {
    /** The label, with the value {@code true}, of every guard's Lease. */
    public static final String LABEL = "highlander.plexobject.io/guard";
    /** The {@link Field#SWITCHOVER} that names no successor. */
    public static final String ANYBODY = "*";
    /** No {@link #writeInterval} is longer. */
    public static final Duration LONGEST_WRITE_INTERVAL = Duration.ofMinutes(1);
    private static final String ANNOTATION = "guard.highlander.plexobject.io/";
    private static final DateTimeFormatter MICRO_TIME = DateTimeFormatter
            .ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** A field of the spec or an annotation. All are empty if they are missing. */
    public enum Field {
        /** The holder's pod or host. */
        HOLDER("holderIdentity"),
        /** For people and tools; {@link #DURATION_MILLIS} counts too, so that an edit cannot shorten the lease. */
        DURATION_SECONDS("leaseDurationSeconds"),
        /** When the holder got the lease, by its own clock. */
        ACQUIRED("acquireTime"),
        /** Changes with each write of the holder; in an expired Lease, its last known heartbeat. Safety never depends on its value. */
        RENEWED("renewTime"),
        /** The fencing token. */
        EPOCH,
        /** The id of the holder's claim: its pod's, or outside a pod its gate's. */
        CLAIM,
        /** The uid of the holder's pod. */
        POD_UID,
        /** The holder's node. */
        NODE,
        /** The duration that the holder relies on. */
        DURATION_MILLIS,
        /** The epoch, if its program is known to have stopped. Without it the lease is not free, whatever else it says. */
        RELEASED,
        /** Asks the holder to hand over, to this pod or to {@link #ANYBODY}. */
        SWITCHOVER,
        /** Until when nobody is to take a released lease. */
        RESERVED_UNTIL,
        /** The work that has been done, and that no standby is to start again. */
        COMPLETED,
        /** Who held the lease before. */
        PREVIOUS_HOLDER,
        /** Why it changed hands: {@code released}, {@code switchover}, {@code crashed}, {@code renewal-failed}, {@code expired} or {@code vanished}. */
        CAUSE,
        /** From the previous holder's last sign of life to the present holder's grant. */
        GAP_MILLIS,
        /** The uid of the last pod whose lease expired. */
        LOST_POD_UID,
        /** That pod's node. */
        LOST_NODE,
        /** When that was noticed. */
        LOST_AT,
        /** The claim that uses witnesses, the duration of one renewal, and the key for their messages. */
        WITNESS_TERMS,
        /** Those that may vouch for the holder. While there are any, the duration is the outage tolerance. */
        WITNESSES,
        /** Those that are willing to. */
        WITNESS_OFFERS,
        /** In a placeholder, its {@link #RENEWED} if the last holder has written it, and asks no witness any more. */
        SETTLED,
        /** The epoch whose holder an operator knows to be gone, so that a taker needs no witness. */
        FORCE_FAILOVER,
        /** What the object's uid was when the lease was last granted or renewed. A restored copy has another. */
        RECORDED_UID,
        /** A claim and the boot id of the kernel on which it was made, separated by a comma. Released agents leave it behind, so compare the claim. */
        BOOT_ID,
        /** Not empty while the workload is paused. The leader writes and removes {@code tenant} and {@code workload}, and leaves other values alone. */
        PAUSED,
        /** An epoch and the one before it, separated by a comma; see {@link LeaseRecord#previousEpoch}. */
        PREVIOUS_EPOCH,
        /** A claim, a count and that many witnesses, of which a majority decides. Agents that know only {@link #WITNESSES} wait for the outage tolerance. */
        WITNESS_QUORUM,
        /** A claim and a number of milliseconds, separated by a comma; see {@link LeaseRecord#writeInterval}. */
        WRITE_INTERVAL,
        /** A claim, and the hashes of the secrets with which its holder can release the lease through a witness. */
        RELEASE_HASHES,
        /** The last epoch whose holder a drill has stopped. Only reports read it; see {@link LeaseRecord#reportedCause}. */
        DRILLED_EPOCH,
        /** The revision and image that have last become ready, separated by a comma, if the workload has standbys. The revision is a digest of an injected template, or when a process's pod was created. */
        SERVED_REVISION,
        /** In the lock of a host program: a claim, and the name and epoch of the server's Lease under which it was made, separated by commas. */
        SERVER_LEASE;

        private final String specName;

        Field() {
            this("");
        }

        Field(String specName) {
            this.specName = specName;
        }

        /** The key of the annotation, for a field that is one. */
        public String annotation() {
            return ANNOTATION + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        private String pointer() {
            return specName.isEmpty()
                    ? "/metadata/annotations/" + annotation().replace("/", "~1")
                    : "/spec/" + specName;
        }
    }

    /**
     * Who asks for the lease.
     *
     * @param podUid empty outside a pod, as is {@code node}
     */
    public record Candidate(String name, String podUid, String node, Duration duration) {}

    /** Leaves out empty fields. */
    public LeaseRecord {
        Map<Field, String> present = new HashMap<>(fields);
        present.values().removeIf(String::isEmpty);
        fields = Map.copyOf(present);
    }

    /** Without a uid. */
    public LeaseRecord(String version, Map<Field, String> fields) {
        this(version, fields, "");
    }

    /** The first record of a lease that is known never to have had a holder. */
    public static LeaseRecord fresh() {
        return new LeaseRecord("", Map.of(Field.EPOCH, "0", Field.RELEASED, "0"));
    }

    /** The record that stands in for one that is missing: not free, and with an epoch above any that a count of hand-overs can have reached. */
    public static LeaseRecord placeholder(long highestEpoch, Duration duration, Instant now) {
        return new LeaseRecord("", Map.of(Field.EPOCH, Long.toString(Math.max(highestEpoch, now.getEpochSecond())),
                Field.CAUSE, "vanished",
                Field.DURATION_MILLIS, Long.toString(duration.toMillis()), Field.RENEWED, MICRO_TIME.format(now)));
    }

    /** Reads a Lease object. */
    public static LeaseRecord parse(String json) throws IOException {
        return of(Json.flatten(json));
    }

    /** Reads the Lease object in a line of a watch. */
    public static LeaseRecord ofEvent(String event) throws IOException {
        return of(Json.flatten(event, "object"));
    }

    /** Reads a Lease object that {@link Json} has flattened. */
    private static LeaseRecord of(Map<String, String> values) {
        Map<Field, String> fields = new EnumMap<>(Field.class);
        for (Field field : Field.values()) {
            fields.put(field, values.getOrDefault(field.pointer(), ""));
        }
        return new LeaseRecord(values.getOrDefault("/metadata/resourceVersion", ""), fields,
                values.getOrDefault("/metadata/uid", ""));
    }

    /** The Lease object to create, or the merge patch that makes the stored one this record. */
    public String json(String name) {
        Map<String, Object> spec = new HashMap<>();
        Map<String, Object> annotations = new HashMap<>();
        for (Field field : Field.values()) {
            if (version.isEmpty() && get(field).isEmpty()) {
                continue;
            }
            if (field.specName.isEmpty()) {
                annotations.put(field.annotation(), get(field));
            } else {
                spec.put(field.specName,
                        field == Field.DURATION_SECONDS && number(field) > 0 ? (Object) number(field) : get(field));
            }
        }
        return Json.write(Map.of("apiVersion", "coordination.k8s.io/v1", "kind", "Lease", "spec", spec,
                "metadata", Map.of("name", name, "resourceVersion", version, "labels", Map.of(LABEL, "true"),
                        "annotations", annotations)));
    }

    /** A field; empty if it is missing. */
    public String get(Field field) {
        return fields.getOrDefault(field, "");
    }

    /** A field as a number; 0 if it is none. */
    public long number(Field field) {
        return number(get(field));
    }

    private static long number(String text) {
        return !text.isEmpty() && text.length() < 19 && text.chars().allMatch(digit -> digit >= '0' && digit <= '9')
                ? Long.parseLong(text)
                : 0;
    }

    /** A field as a time; the epoch of 1970 if it is none. */
    public Instant time(Field field) {
        String text = get(field);
        try {
            // An absent field is usual, and would cost a stack trace.
            return text.isEmpty() ? Instant.EPOCH : Instant.parse(text);
        } catch (DateTimeParseException _) {
            return Instant.EPOCH;
        }
    }

    /** The epoch of the present or last holder. */
    public long epoch() {
        return number(Field.EPOCH);
    }

    /** The epoch before this one. Agents that do not record it count in steps of one. */
    public long previousEpoch() {
        String prefix = epoch() + ",";
        String recorded = get(Field.PREVIOUS_EPOCH);
        return recorded.startsWith(prefix) ? number(recorded.substring(prefix.length())) : epoch() - 1;
    }

    /** The {@link Field#CAUSE} for people: {@code drill} if a drill made the last holder lose the lease, which agents treat as any other loss. */
    public String reportedCause() {
        String cause = get(Field.CAUSE);
        boolean drilled = get(Field.DRILLED_EPOCH).equals(Long.toString(isFree() ? epoch() : previousEpoch()));
        return drilled && (cause.equals("expired") || cause.equals("renewal-failed")) ? "drill" : cause;
    }

    /** Whether the last holder's program is known to have stopped. */
    public boolean isFree() {
        return get(Field.HOLDER).isEmpty() && !get(Field.RELEASED).isEmpty()
                && get(Field.RELEASED).equals(get(Field.EPOCH));
    }

    /** Whether the object was created from a backup, and has not been granted or renewed since. */
    public boolean isRestored() {
        return !get(Field.RECORDED_UID).isEmpty() && !get(Field.RECORDED_UID).equals(uid);
    }

    /** For how long its holder may rely on it. */
    public Duration duration() {
        return Duration
                .ofMillis(Math.min(Math.max(number(Field.DURATION_MILLIS), number(Field.DURATION_SECONDS) * 1000),
                        Duration.ofDays(1).toMillis()));
    }

    /** For how long its holder leaves it unwritten while witnesses vouch for its heartbeats. Zero if it writes every renewal. */
    public Duration writeInterval() {
        String prefix = get(Field.CLAIM) + ",";
        String recorded = get(Field.WRITE_INTERVAL);
        return Duration.ofMillis(recorded.startsWith(prefix)
                ? Math.min(number(recorded.substring(prefix.length())), LONGEST_WRITE_INTERVAL.toMillis())
                : 0);
    }

    /** The same with a heartbeat as its holder's last sign of life, if that is later than the last write. For a record that is about to be freed. */
    public LeaseRecord lastHeardAt(Instant heartbeat) {
        return heartbeat.isAfter(time(Field.RENEWED)) ? renewed(heartbeat) : this;
    }

    /** The same with one field changed. */
    public LeaseRecord with(Field field, String value) {
        Map<Field, String> next = new HashMap<>(fields);
        next.put(field, value);
        return new LeaseRecord(version, next, uid);
    }

    /** Without the witnesses' key. */
    @Override
    public String toString() {
        return "LeaseRecord[version=" + version + ", fields=" + with(Field.WITNESS_TERMS, "").fields + "]";
    }

    /** Freed because it was not renewed for a whole duration. */
    public LeaseRecord expired(Instant now) {
        if (isRestored()) {
            return adopted(now).expired(now);
        }
        return get(Field.HOLDER).isEmpty()
                ? freed(get(Field.CAUSE).equals("vanished") ? "vanished" : "expired")
                : freed("expired").with(Field.LOST_POD_UID, get(Field.POD_UID)).with(Field.LOST_NODE, get(Field.NODE))
                        .with(Field.LOST_AT, MICRO_TIME.format(now));
    }

    /** If this is a restored copy, with an epoch above those that were granted after the backup. */
    LeaseRecord adopted(Instant now) {
        if (!isRestored()) {
            return this;
        }
        String epoch = Long.toString(Math.max(epoch(), now.getEpochSecond()));
        return with(Field.EPOCH, epoch).with(Field.RELEASED, isFree() ? epoch : "").withOwnUid();
    }

    /** The same with its uid recorded, so that a restored copy can be told from it. */
    public LeaseRecord withOwnUid() {
        return with(Field.RECORDED_UID, uid);
    }

    /** Freed because no process of its holder's program is left. */
    public LeaseRecord released(GuardLease.Outcome outcome, String work, Duration reserved, Instant now) {
        String cause = switch (outcome) {
            case STOPPED, COMPLETED -> get(Field.SWITCHOVER).isEmpty() ? "released" : "switchover";
            case CRASHED -> "crashed";
            case RENEWAL_FAILED -> "renewal-failed";
        };
        return freed(cause).with(Field.COMPLETED, outcome == GuardLease.Outcome.COMPLETED ? work : "")
                .with(Field.RESERVED_UNTIL, reserved.isPositive() ? MICRO_TIME.format(now.plus(reserved)) : "")
                .renewed(now);
    }

    /** For a record that expired after its holder had done its work, but before the holder could say so. */
    LeaseRecord completedLate(String work) {
        return with(Field.COMPLETED, work).with(Field.CAUSE, "released").with(Field.LOST_POD_UID, "")
                .with(Field.LOST_NODE, "").with(Field.LOST_AT, "");
    }

    /** Taken, from a free record. */
    LeaseRecord acquired(Candidate by, String claim, long epoch, Instant now) {
        String gap = get(Field.RENEWED).isEmpty()
                ? ""
                : Long.toString(Math.max(0, Duration.between(time(Field.RENEWED), now).toMillis()));
        return with(Field.HOLDER, by.name()).with(Field.CLAIM, claim).with(Field.POD_UID, by.podUid())
                .with(Field.NODE, by.node())
                .with(Field.EPOCH, Long.toString(epoch)).with(Field.ACQUIRED, MICRO_TIME.format(now))
                .with(Field.GAP_MILLIS, gap)
                .with(Field.DURATION_MILLIS, Long.toString(by.duration().toMillis()))
                .with(Field.DURATION_SECONDS, Long.toString(Math.ceilDiv(by.duration().toMillis(), 1000)))
                .with(Field.RELEASED, "").with(Field.SWITCHOVER, "").with(Field.COMPLETED, "")
                .with(Field.RESERVED_UNTIL, "").renewed(now);
    }

    /** The same with a note that no epoch was granted between that one and its own. */
    LeaseRecord following(long previous) {
        return with(Field.PREVIOUS_EPOCH, epoch() + "," + previous);
    }

    /** With a higher epoch, for a program that its holder starts again. It reads as if the holder had released and acquired it. */
    LeaseRecord restarted(Instant now) {
        return with(Field.EPOCH, Long.toString(Math.max(epoch() + 1, now.getEpochSecond()))).following(epoch())
                .with(Field.ACQUIRED, MICRO_TIME.format(now))
                .with(Field.PREVIOUS_HOLDER, get(Field.HOLDER)).with(Field.CAUSE, "crashed").with(Field.GAP_MILLIS, "");
    }

    /** The same with another duration. */
    public LeaseRecord lasting(Duration duration) {
        return with(Field.DURATION_MILLIS, Long.toString(duration.toMillis()))
                .with(Field.DURATION_SECONDS, Long.toString(Math.ceilDiv(duration.toMillis(), 1000)));
    }

    /** Differs from this record even if the time of day does not move. */
    LeaseRecord renewed(Instant now) {
        Instant next = time(Field.RENEWED).plus(1, ChronoUnit.MICROS);
        return with(Field.RENEWED, MICRO_TIME.format(now.isBefore(next) ? next : now));
    }

    private LeaseRecord freed(String cause) {
        return with(Field.PREVIOUS_HOLDER, get(Field.HOLDER)).with(Field.CAUSE, cause)
                .with(Field.EPOCH, Long.toString(epoch()))
                .with(Field.RELEASED, Long.toString(epoch())).with(Field.HOLDER, "").with(Field.CLAIM, "")
                .with(Field.POD_UID, "").with(Field.NODE, "").with(Field.WITNESS_TERMS, "").with(Field.WITNESSES, "")
                .with(Field.WITNESS_QUORUM, "").with(Field.SETTLED, "").with(Field.WRITE_INTERVAL, "")
                .with(Field.RELEASE_HASHES, "").with(Field.SERVER_LEASE, "");
    }
}
