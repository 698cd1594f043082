package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.World.LEASE;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseObserver;
import dev.highlander.guard.lease.LeaseRecord;
import java.io.IOException;
import java.util.Optional;

/** A witness that, if it leads, also frees an expired Lease in the leader's steps. */
final class SimulatedController extends Host {
    private final boolean leads;
    private final LeaseObject lease = remote(world.lease);
    private LeaseObserver observer = new LeaseObserver(time);
    private Takeover takeover = new Takeover(World.NAME, this, time);
    private boolean outage;

    SimulatedController(World world, String name, double rate, boolean leads) {
        super(world, name, rate);
        this.leads = leads;
    }

    @Override
    void start() {
        observer = new LeaseObserver(time);
        takeover = new Takeover(World.NAME, this, time);
    }

    @Override
    void failed() {
        outage = true;
    }

    @Override
    void step() throws IOException {
        if (world.millis() % 1000 != 0) {
            return;
        }
        Optional<LeaseRecord> found = lease.read();
        Optional<LeaseRecord> next = leads ? supervise(found) : Optional.empty();
        next = next
                .or(() -> found.flatMap(record -> new WitnessedLease(record).offering(promises.orElseThrow().self())));
        if (next.isPresent()) {
            Optional<LeaseRecord> _ = lease.write(next.get());
        }
    }

    private Optional<LeaseRecord> supervise(Optional<LeaseRecord> found) throws IOException {
        if (found.isEmpty()) {
            return Optional.of(takeover.placeholder(observer.placeholder(LEASE, world.clock.instant()), marker()));
        }
        if (outage) {
            outage = false;
            observer.restart();
        }
        LeaseRecord shortened = takeover.observe(found.get());
        Optional<LeaseRecord> released = promises.orElseThrow().released(World.NAME, shortened, world.clock.instant());
        if (released.isPresent() && takeover.isCurrent(shortened)) {
            return released;
        }
        return observer.observe(shortened, LEASE).isZero() && !shortened.isFree()
                && takeover.remaining(found.get(), marker(), LEASE).isZero()
                        ? Optional.of(shortened.expired(world.clock.instant()))
                        : Optional.empty();
    }
}
