package dev.highlander.bench.election.faults;

import dev.highlander.bench.election.Arena;
import dev.highlander.bench.election.ContenderEvent;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.bench.election.WitnessProcess;
import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.bench.election.server.StoreServer;
import dev.highlander.bench.election.witness.Checker;
import dev.highlander.bench.election.witness.Sighting;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.testkit.FaultProxy.Direction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Injects one fault repeatedly into an arena. Each run:
 * <ol>
 * <li>Waits until the ownership has been stable for one to two TTLs.
 * <li>Injects the fault. A lasting fault continues for 1.5 TTLs, and until the takeover if one is expected.
 * <li>Heals the fault, and waits at least half a TTL for late writes from the old owner.
 * <li>Checks the witness's history.
 * </ol>
 */
final class FaultTrial {
    private static final int FLAPS = 4;

    private final Fault fault;
    private final Arena arena;
    private final StoreServer server;
    private final WitnessProcess witness;
    private final TimeSource time;
    private final RandomGenerator random;
    private final Duration timeout;
    private final Checker checker = new Checker();
    private int read;
    private @Nullable String how;

    FaultTrial(Fault fault, Arena arena, StoreServer server, WitnessProcess witness, TimeSource time,
            RandomGenerator random) {
        this.fault = fault;
        this.arena = arena;
        this.server = server;
        this.witness = witness;
        this.time = time;
        this.random = random;
        this.timeout = Arena.PATIENCE.plus(arena.ttl().multipliedBy(10));
    }

    /**
     * Performs one run.
     *
     * @throws ElectionException if a contender or the store fails, which makes the run inconclusive
     * @throws NotAvailableException if the fault cannot be injected in this environment
     */
    FaultRun run() throws ElectionException, NotAvailableException, IOException, InterruptedException {
        Sighting calm = arena.awaitCalm(random);
        Arena.Seat owner = arena.seat(calm);
        catchUp();
        Checker.Tally before = checker.tally();
        int violationsBefore = checker.violations().size();

        long began = time.nanos();
        boolean reached;
        begin(owner);
        try {
            reached = lasts(owner, began);
        } finally {
            heal(owner);
        }
        long healed = time.nanos();
        awaitLateWrites(owner, began);
        Optional<Sighting> acts = arena.awaitEffect(Math.max(healed, time.nanos()), null, timeout);
        long ended = acts.map(Sighting::nanos).orElseGet(time::nanos);

        catchUp();
        if (fault.outcome() == Fault.Outcome.KEPT) {
            reached = checker.epoch().equals(calm.epoch());
        }
        List<String> violations = new ArrayList<>(
                checker.violations().subList(violationsBefore, checker.violations().size()));
        Checker.Tally tally = withRegressions(checker.tally().since(before), began, violations);
        return new FaultRun(tally, checker.longestGap(began, ended), reached && acts.isPresent(), violations, how);
    }

    /** Adds the epoch regressions that the contenders reported to those that the checker found. */
    private Checker.Tally withRegressions(Checker.Tally tally, long began, List<String> violations) {
        long told = 0;
        for (Arena.Seat seat : arena.seats()) {
            for (ContenderEvent event : seat.contender().events()) {
                if (event.kind() == ContenderEvent.Kind.REGRESSED && event.nanos() - began >= 0) {
                    told++;
                    violations.add("contender " + seat.name() + " reports: " + event.detail());
                }
            }
        }
        return tally.plus(new Checker.Tally(0, 0, 0, told, 0));
    }

    private void catchUp() throws ElectionException {
        List<Sighting> next = witness.history(arena.lease(), read);
        read += next.size();
        checker.read(next);
    }

    private void begin(Arena.Seat owner)
            throws ElectionException, NotAvailableException, IOException, InterruptedException {
        switch (fault) {
            case KILL -> owner.contender().child().kill();
            case STOP -> owner.contender().child().freeze();
            case CUT -> owner.network().silence(Direction.TO_SERVER, Direction.TO_CLIENT);
            case CUT_REQUESTS -> owner.network().silence(Direction.TO_SERVER);
            case CUT_ANSWERS -> owner.network().silence(Direction.TO_CLIENT);
            case SEVER -> owner.network().sever();
            case RESET -> arena.seats().forEach(seat -> seat.network().reset());
            case FLAP -> flap();
            case RESTART -> restart(false);
            case CRASH -> restart(true);
            case PAUSE -> server.freeze();
            case SLOW -> arena.seats().forEach(seat -> seat.network().delay(arena.ttl()));
            case FULL -> how = server.refuseWrites();
            case HAND_OVER -> owner.contender().terminate();
        }
    }

    private void flap() throws IOException, InterruptedException {
        long began = time.nanos();
        Duration each = arena.ttl().dividedBy(4L * FLAPS);
        for (int i = 0; i < FLAPS; i++) {
            arena.seats().forEach(seat -> seat.network().sever());
            Waiting.pause(time, each);
            for (Arena.Seat seat : arena.seats()) {
                seat.network().heal();
            }
            Waiting.pause(time, each);
        }
        // Report the actual duration: on a busy machine it can be long enough for the lease to expire legitimately.
        how = String.format(Locale.ROOT, "%,d ms long", time.since(began).toMillis());
    }

    private void restart(boolean abruptly)
            throws ElectionException, NotAvailableException, IOException, InterruptedException {
        long began = time.nanos();
        server.stop(abruptly);
        server.start();
        how = String.format(Locale.ROOT, "away for %,d ms", time.since(began).toMillis());
    }

    /** Waits for the fault's duration. Returns false if an expected takeover did not happen. */
    private boolean lasts(Arena.Seat owner, long began) throws ElectionException, InterruptedException {
        boolean reached = fault.outcome() != Fault.Outcome.TAKEN_OVER
                || arena.awaitEffect(began, owner, timeout).isPresent();
        boolean continues = switch (fault) {
            case STOP, CUT, CUT_REQUESTS, CUT_ANSWERS, SEVER, PAUSE, SLOW, FULL -> true;
            case KILL, RESET, FLAP, RESTART, CRASH, HAND_OVER -> false;
        };
        if (continues) {
            Waiting.pause(time, arena.ttl().multipliedBy(3).dividedBy(2).minus(time.since(began)));
        }
        return reached;
    }

    private void heal(Arena.Seat owner)
            throws ElectionException, NotAvailableException, IOException, InterruptedException {
        switch (fault) {
            case KILL, HAND_OVER -> owner.start();
            case STOP -> owner.contender().child().thaw();
            case CUT, CUT_REQUESTS, CUT_ANSWERS, SEVER -> owner.network().heal();
            case SLOW -> {
                for (Arena.Seat seat : arena.seats()) {
                    seat.network().heal();
                }
            }
            case PAUSE -> server.thaw();
            case FULL -> server.allowWrites();
            case RESET, FLAP, RESTART, CRASH -> {
            }
        }
    }

    /** Gives the recovered process time to make a stale write. */
    private void awaitLateWrites(Arena.Seat owner, long began) throws ElectionException, InterruptedException {
        if (fault == Fault.STOP && !Waiting.until(time, timeout,
                () -> owner.contender().hasTold(ContenderEvent.Kind.LOST, began))) {
            throw new ElectionException("contender " + owner.name()
                    + " did not notice the loss of its lease after it was resumed", null);
        }
        // If a brief fault causes a takeover, that shows only once the lease has expired.
        Duration rest = fault.outcome() == Fault.Outcome.KEPT
                ? arena.ttl().multipliedBy(3).dividedBy(2)
                : arena.ttl().dividedBy(2);
        Waiting.pause(time, rest);
    }
}
