package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.OpenedStore;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.ownership.BatchCounts;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipListener;
import dev.highlander.ownership.time.SystemTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The main class of a process that only holds many leases.
 *
 * <p>Its arguments are the lease name prefix, the number of leases, and the TTL in nanoseconds. The first line of
 * standard input is {@code memory} or a {@link StoreAddress}. After that, {@code count} prints
 * {@code holder HELD CHANGES BATCHES STEPS}, and {@code end} releases all leases and exits. At the end of the input, it
 * exits without releasing them.
 */
final class Holder implements OwnershipListener {
    static final String MEMORY = "memory";
    static final String COUNT = "count";
    static final String END = "end";

    private final AtomicInteger held = new AtomicInteger();
    private final AtomicLong changes = new AtomicLong();

    private Holder() {}

    /**
     * A holder's counters.
     *
     * @param held the leases that it holds
     * @param changes its gains and losses so far
     * @param batches the batches sent to the store so far
     * @param steps the requests in those batches
     */
    record Count(int held, long changes, long batches, long steps) {
        String line() {
            return "holder " + held + " " + changes + " " + batches + " " + steps;
        }

        /** Whether a line is one of {@link #line()}. */
        static boolean isOne(String line) {
            return line.matches("holder( \\d+){4}");
        }

        static Count parse(String line) {
            String[] words = line.split(" ", -1);
            return new Count(Integer.parseInt(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]),
                    Long.parseLong(words[4]));
        }
    }

    /** Runs a holder until the end of its standard input. */
    public static void main(String[] arguments) throws IOException {
        PrintStream out = System.out;
        System.setOut(System.err);
        int count = Integer.parseInt(arguments[1]);
        Duration ttl = Duration.ofNanos(Long.parseLong(arguments[2]));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String address = String.valueOf(in.readLine());
        SystemTime time = new SystemTime("holder-timer");
        OpenedStore store = address.equals(MEMORY)
                ? new OpenedStore(new InProcessLeaseStore(time), () -> {})
                : StoreAddress.parse(address).open(ttl, time);
        LeaseManager leases = LeaseManager.over(store.store(), time).as("holder").with(config -> config.ttl(ttl))
                .open();
        Holder holder = new Holder();
        for (int i = 0; i < count; i++) {
            leases.campaign(arguments[0] + i, holder);
        }
        String line;
        while ((line = in.readLine()) != null) {
            if (line.equals(END)) {
                leases.close();
                break;
            }
            if (line.equals(COUNT)) {
                BatchCounts sent = leases.counts();
                out.println(new Count(holder.held.get(), holder.changes.get(), sent.batches(), sent.steps()).line());
                out.flush();
            }
        }
        Runtime.getRuntime().halt(0);
    }

    @Override
    public void gained(Ownership ownership) {
        held.incrementAndGet();
        changes.incrementAndGet();
    }

    @Override
    public void lost(Ownership ownership, Loss loss) {
        held.decrementAndGet();
        changes.incrementAndGet();
    }
}
