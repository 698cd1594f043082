package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.Waiting;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Kills a process that holds many leases, and measures how long a standby takes to acquire them all. */
final class SuccessionTrial {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final StoreAddress address;
    private final Duration ttl;
    private final Path folder;
    private final TimeSource time;

    /**
     * Creates a trial for one store.
     *
     * @param ttl the leases' TTL
     * @param folder the log directory
     */
    SuccessionTrial(StoreAddress address, Duration ttl, Path folder, TimeSource time) {
        this.address = address;
        this.ttl = ttl;
        this.folder = folder;
        this.time = time;
    }

    /**
     * Performs one run.
     *
     * @param release whether to release the leases at the end
     * @throws ElectionException if the first process does not acquire all leases
     */
    GapRun run(String prefix, int count, boolean release) throws ElectionException, IOException, InterruptedException {
        try (HolderProcess holder = HolderProcess.start(address, prefix, count, ttl, folder)) {
            if (!holder.awaitAll(count, CostTrial.ACQUIRE_TIMEOUT, POLL_INTERVAL, time)) {
                throw new ElectionException(
                        String.format(Locale.ROOT, "%,d of %,d leases taken within %d s", holder.count().held(), count,
                                CostTrial.ACQUIRE_TIMEOUT.toSeconds()),
                        null);
            }
            try (HolderProcess standby = HolderProcess.start(address, prefix, count, ttl, folder)) {
                // The standby responds once it competes for all leases, and reaches its steady state one TTL later.
                standby.count();
                Waiting.pause(time, ttl);
                long killed = time.nanos();
                holder.kill();
                GapRun run = standby.awaitAll(count, CostTrial.ACQUIRE_TIMEOUT, POLL_INTERVAL, time)
                        ? new GapRun(Optional.of(time.since(killed)), Optional.empty(), 0)
                        : GapRun.NOT_TAKEN_OVER;
                if (release) {
                    standby.end();
                }
                return run;
            }
        }
    }
}
