package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** What a controller knows of Leases without a request: the watch, and its own promises as a witness. Thread-safe. */
public final class WatchedLeases {
    private final Function<String, Optional<LeaseWatch.Seen>> watch;
    private final TimeSource time;
    private volatile Optional<Promises> witness = Optional.empty();
    private volatile Optional<LongSupplier> connectedSince = Optional.empty();

    /** The watch gives the newest version of a Lease by {@code namespace/name}. */
    public WatchedLeases(Function<String, Optional<LeaseWatch.Seen>> watch, TimeSource time) {
        this.watch = watch;
        this.time = time;
    }

    /** This controller is a witness from now on. */
    public void witness(Promises promises) {
        witness = Optional.of(promises);
    }

    /** From now on this tells since when the controller has reached the API server without a break, by {@link TimeSource#nanos}. */
    public void trackConnection(LongSupplier since) {
        connectedSince = Optional.of(since);
    }

    /** When the last outage of the API server ended; empty if that is not known. */
    public Optional<Long> connectedSince() {
        return connectedSince.map(LongSupplier::getAsLong);
    }

    /** A snapshot for a status. It lacks the Leases that the watch has not delivered. */
    public GuardSnapshot read(GuardTarget target, Instant now) {
        List<ObservedLease> leases = new ArrayList<>();
        target.podsByLease().forEach((name, pods) -> latest(target.qualified(name))
                .ifPresent(seen -> leases.add(new ObservedLease(name, pods, view(target.qualified(name), seen)))));
        return new GuardSnapshot(target, leases, now);
    }

    Optional<LeaseWatch.Seen> latest(String lease) {
        return watch.apply(lease);
    }

    /**
     * The time since the last heartbeat of a holder that writes rarely. Empty if this controller has heard none for a lease before that write, as it then
     * knows nothing of the holder's silence.
     */
    Optional<Duration> silence(String lease, LeaseRecord record, Duration sinceWrite) {
        return witness.filter(_ -> record.writeInterval().isPositive())
                .flatMap(promises -> promises.silence(lease, record))
                .filter(silence -> silence.compareTo(sinceWrite.plus(LeaseView.durationOf(record))) < 0)
                .map(silence -> silence.compareTo(sinceWrite) < 0 ? silence : sinceWrite);
    }

    /** The record that frees a Lease, if its holder has announced its release to this controller. */
    Optional<LeaseRecord> released(String lease, LeaseRecord record, Instant now) {
        return witness.flatMap(promises -> promises.released(lease, record, now));
    }

    /** Whether a holder should have written its Lease again by now. Until then it is normal that witnesses vouch for it. */
    static boolean hasMissedWrite(LeaseRecord record, Duration sinceWrite) {
        return record.writeInterval().isZero()
                || sinceWrite.compareTo(record.writeInterval().plus(Timings.trust(LeaseView.durationOf(record)))) >= 0;
    }

    /** A server's Lease as the watch has it. */
    Optional<LeaseView> view(ServerEpoch server) {
        return latest(server.qualifiedName()).filter(seen -> LockRecords.serverOf(seen.record()).isEmpty())
                .map(seen -> view(server.qualifiedName(), seen));
    }

    private LeaseView view(String lease, LeaseWatch.Seen seen) {
        LeaseRecord record = seen.record();
        ServerEpoch server = LockRecords.serverOf(record).orElse(null);
        if (server != null) {
            return LeaseView.ofLock(record, view(server));
        }
        Duration sinceWrite = time.since(seen.at());
        Duration silent = silence(lease, record, sinceWrite).orElse(sinceWrite.minus(record.writeInterval()));
        return LeaseView.of(record, LeaseView.durationOf(record).minus(silent),
                hasMissedWrite(record, sinceWrite) && isVouching(lease));
    }

    /** Whether a holder runs on this controller's promise, although its Lease may be missing from a restored etcd. */
    public boolean isVouching(String lease) {
        return witness.filter(promises -> promises.isVouching(lease)).isPresent();
    }
}
