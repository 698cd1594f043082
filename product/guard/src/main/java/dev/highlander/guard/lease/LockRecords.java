package dev.highlander.guard.lease;

import dev.highlander.guard.lease.LeaseRecord.Candidate;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The records of a host program's lock. It is a guard's Lease that nobody renews, and that names a {@link ServerEpoch} instead. Pure. */
public final class LockRecords {
    /** A node reads each of its locks at least this often, or else stops writing its server's Lease. */
    public static final Duration CHECK_LIMIT = Duration.ofMinutes(5);
    /** An agent or a leader of 0.10.0 lets a lock expire after this long, so its holder rewrites it sooner. */
    private static final Duration STATED_DURATION = Duration.ofDays(1);
    private static final Duration REWRITE_INTERVAL = Duration.ofHours(6);
    private static final Pattern SERVER = Pattern.compile("([^,]+),([^,]+),([0-9]{1,18})");

    private LockRecords() {}

    /** The epoch that a held lock names; empty for a free one, and for a Lease that an agent holds. */
    public static Optional<ServerEpoch> serverOf(LeaseRecord lock) {
        Matcher server = SERVER.matcher(lock.get(Field.SERVER_LEASE));
        if (!server.matches() || !server.group(1).equals(lock.get(Field.CLAIM))
                || !ServerEpoch.isName(server.group(2))) {
            return Optional.empty();
        }
        return Optional.of(new ServerEpoch(server.group(2), Long.parseLong(server.group(3))));
    }

    /** Whether it names this pod, and any epoch of this server's Lease. */
    public static boolean names(LeaseRecord lock, String podUid, String serverLease) {
        return lock.get(Field.POD_UID).equals(podUid)
                && serverOf(lock).filter(server -> server.lease().equals(serverLease)).isPresent();
    }

    /** Whether it stands in for a deleted lock. */
    public static boolean isPlaceholder(LeaseRecord lock) {
        return !lock.isFree() && lock.get(Field.HOLDER).isEmpty() && lock.get(Field.CAUSE).equals("vanished");
    }

    /** A free lock, taken with a number above all earlier ones. */
    public static LeaseRecord taken(LeaseRecord free, Candidate pod, ServerEpoch server, Instant now) {
        LeaseRecord lock = free.get(Field.LOST_POD_UID).equals(pod.podUid()) ? free.with(Field.LOST_POD_UID, "") : free;
        long number = Math.max(lock.epoch() + 1, now.getEpochSecond());
        LeaseRecord acquired = lock.acquired(pod, pod.podUid(), number, now).following(lock.epoch());
        return naming(acquired.with(Field.FORCE_FAILOVER, "").with(Field.WITNESS_OFFERS, ""), server);
    }

    /** A lock of the same pod with a higher number, for a restart in place. */
    public static LeaseRecord restarted(LeaseRecord lock, ServerEpoch server, Instant now) {
        return naming(lock.adopted(now).restarted(now).renewed(now), server);
    }

    /** A lock of the same pod with the same number, and without a mark. */
    public static LeaseRecord rewritten(LeaseRecord lock, ServerEpoch server, Instant now) {
        return naming(lock.renewed(now), server);
    }

    public static boolean needsRewrite(LeaseRecord lock, Instant now) {
        return lock.isRestored()
                || Duration.between(lock.time(Field.RENEWED), now).abs().compareTo(REWRITE_INTERVAL) > 0;
    }

    /** Freed by the node that has seen its program's end. A mark stays. */
    public static LeaseRecord released(LeaseRecord lock, GuardLease.Outcome outcome, String work, Instant now) {
        return withoutStatedDuration(lock).released(outcome, work, Duration.ZERO, now);
    }

    /**
     * Freed by the leader, because its epoch is over.
     *
     * @param server the record that shows it
     */
    public static LeaseRecord expired(LeaseRecord lock, LeaseRecord server, Instant now) {
        // The gap of the failover counts from the server's last sign of life.
        LeaseRecord heard = server.isFree() ? lock.lastHeardAt(server.time(Field.RENEWED)) : lock;
        boolean forced = server.get(Field.FORCE_FAILOVER).equals(Long.toString(server.epoch()));
        return withoutStatedDuration(heard).expired(now).with(Field.FORCE_FAILOVER,
                forced ? Long.toString(lock.epoch()) : "");
    }

    /**
     * A free lock as the node of an ended pod writes it, which defeats a write of that node that may still land. If the leader
     * has freed it before the pod could report its success, it gets that success.
     */
    public static LeaseRecord confirmedFree(LeaseRecord free, String podUid, GuardLease.Outcome outcome, String work,
            Instant now) {
        boolean late = outcome == GuardLease.Outcome.COMPLETED && free.get(Field.LOST_POD_UID).equals(podUid);
        return (late ? free.completedLate(work) : free).renewed(now);
    }

    private static LeaseRecord naming(LeaseRecord lock, ServerEpoch server) {
        return lock.with(Field.SERVER_LEASE, lock.get(Field.CLAIM) + "," + server.lease() + "," + server.number())
                .lasting(STATED_DURATION).withOwnUid();
    }

    private static LeaseRecord withoutStatedDuration(LeaseRecord lock) {
        return lock.lasting(ServerEpoch.durationOf(serverOf(lock).orElseThrow().lease()));
    }
}
