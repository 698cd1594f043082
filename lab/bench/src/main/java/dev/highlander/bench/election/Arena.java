package dev.highlander.bench.election;

import dev.highlander.bench.election.witness.Sighting;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.testkit.FaultProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The test setup of an election: two contender processes that compete for one lease, a witness that records their
 * writes, and optionally a fault proxy for each contender.
 */
public final class Arena implements AutoCloseable {
    /** The timeout for events that must happen, generous enough for a very busy machine. */
    public static final Duration PATIENCE = Duration.ofSeconds(60);
    /** An owner counts as active if it has written within this time. */
    private static final Duration PRESENT = Duration.ofMillis(250);

    private final Plan plan;
    private final WitnessProcess witness;
    private final TimeSource time;
    private final Seat first;
    private final Seat second;

    /**
     * The configuration of an arena.
     *
     * @param store the lease store
     * @param proxied whether each contender connects through its own {@link FaultProxy}, which requires a
     *     {@link StoreAddress#socket()}; some stores detect a proxy and disable features that need a direct connection
     * @param options the contenders' options, except for their names
     * @param flags their JVM flags
     * @param folder their log directory
     * @param program the program that they run
     */
    public record Plan(StoreAddress store, boolean proxied, ContenderOptions options, List<String> flags, Path folder,
            ContenderProgram program) {
        public Plan {
            flags = List.copyOf(flags);
        }

        /** A plan for Highlander's own contenders. */
        public Plan(StoreAddress store, boolean proxied, ContenderOptions options, List<String> flags, Path folder) {
            this(store, proxied, options, flags, folder, ContenderProgram.ours());
        }
    }

    private Arena(Plan plan, WitnessProcess witness, TimeSource time) throws IOException {
        this.plan = plan;
        this.witness = witness;
        this.time = time;
        this.first = new Seat("a");
        this.second = new Seat("b");
    }

    /** A slot for one contender. Its name and proxy stay the same when the process is restarted. */
    public final class Seat {
        private final String name;
        private final @Nullable FaultProxy network;
        private @Nullable ContenderProcess contender;

        private Seat(String name) throws IOException {
            this.name = name;
            if (plan.proxied()) {
                InetSocketAddress socket = plan.store().socket().orElseThrow(() -> new IllegalArgumentException(
                        plan.store() + ": expected a single server without TLS hostname verification"));
                network = new FaultProxy(new InetSocketAddress(socket.getHostString(), socket.getPort()));
            } else {
                network = null;
            }
        }

        /** The contender's name. */
        public String name() {
            return name;
        }

        /** The contender's fault proxy. Requires an arena with proxies. */
        public FaultProxy network() {
            if (network == null) {
                throw new IllegalStateException("contender " + name + " has no proxy");
            }
            return network;
        }

        /** The current contender process. */
        public ContenderProcess contender() {
            if (contender == null) {
                throw new IllegalStateException("contender " + name + " has not been started");
            }
            return contender;
        }

        /** Starts a new contender process, killing the previous one if it is still running. */
        public void start() throws IOException {
            if (contender != null) {
                contender.close();
            }
            contender = ContenderProcess.start(plan.program(), plan.options().withHolder(name),
                    network == null ? plan.store() : plan.store().through(network.port()), plan.flags(),
                    plan.folder());
        }

        private void close() {
            if (contender != null) {
                contender.close();
            }
            if (network != null) {
                network.close();
            }
        }
    }

    /**
     * Starts both contenders, and waits until both have reached the store.
     *
     * @throws ElectionException if one exits or times out
     */
    public static Arena open(Plan plan, WitnessProcess witness, TimeSource time)
            throws ElectionException, IOException, InterruptedException {
        Arena arena = new Arena(plan, witness, time);
        try {
            arena.first.start();
            arena.second.start();
            arena.awaitReady();
            return arena;
        } catch (ElectionException | IOException | InterruptedException e) {
            arena.close();
            throw e;
        }
    }

    /** Both contenders' slots. */
    public List<Seat> seats() {
        return List.of(first, second);
    }

    /** The other contender's slot. */
    public Seat other(Seat seat) {
        return seat == first ? second : first;
    }

    /** The lease for which the contenders compete. */
    public LeaseName lease() {
        return plan.options().lease();
    }

    /** The lease's TTL. */
    public Duration ttl() {
        return plan.options().ttl();
    }

    /** Waits until both contenders have reached the store. */
    public void awaitReady() throws ElectionException, InterruptedException {
        for (Seat seat : seats()) {
            seat.contender().awaitReady(time, PATIENCE);
        }
    }

    /** The last write that the witness accepted. */
    public Optional<Sighting> last() throws ElectionException {
        return witness.last(lease());
    }

    /** The slot of the contender that made a write. */
    public Seat seat(Sighting sighting) {
        return sighting.holder().name().equals(first.name()) ? first : second;
    }

    /**
     * Waits until the witness accepts a write after the given time.
     *
     * @param since a reading of the machine's monotonic clock
     * @param except a contender whose writes are ignored; null for none
     * @return the write; empty on a timeout
     */
    public Optional<Sighting> awaitEffect(long since, @Nullable Seat except, Duration longest)
            throws ElectionException, InterruptedException {
        Sighting[] found = new Sighting[1];
        boolean came = Waiting.until(time, longest, () -> {
            Optional<Sighting> last = last()
                    .filter(effect -> effect.nanos() - since >= 0 && !seat(effect).equals(except));
            last.ifPresent(effect -> found[0] = effect);
            return last.isPresent();
        });
        return came ? Optional.of(found[0]) : Optional.empty();
    }

    /**
     * Waits until one contender has held the lease for a random period of one to two TTLs.
     *
     * @return the owner's last write
     * @throws ElectionException if the ownership does not become stable
     */
    public Sighting awaitCalm(RandomGenerator random) throws ElectionException, InterruptedException {
        awaitReady();
        long began = time.nanos();
        while (time.since(began).compareTo(PATIENCE.plus(ttl().multipliedBy(10))) < 0) {
            Optional<Sighting> before = awaitEffect(time.nanos(), null, PATIENCE);
            Waiting.pause(time, ttl().plusNanos(random.nextLong(ttl().toNanos())));
            Optional<Sighting> after = last();
            if (before.isPresent() && after.isPresent() && isPresent(after.get())
                    && before.get().epoch().equals(after.get().epoch())) {
                return after.get();
            }
        }
        throw new ElectionException("no contender held " + lease() + " for two TTLs", null);
    }

    /** The epoch of the last accepted write; {@link Epoch#NONE} before the first. */
    public Epoch epoch() throws ElectionException {
        return last().map(Sighting::epoch).orElse(Epoch.NONE);
    }

    private boolean isPresent(Sighting effect) {
        return time.since(effect.nanos()).compareTo(PRESENT) < 0;
    }

    /** Stops the contenders and their proxies, but not the witness. */
    @Override
    public void close() {
        first.close();
        second.close();
    }
}
