package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.Waiting;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Kills a process that holds many leases, and measures how long a standby takes to acquire them all. */
final class SuccessionTrial {
    private static final Duration LOOK_EVERY = Duration.ofMillis(100);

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
     * @param gently whether to release the leases at the end
     * @throws ElectionException if the first process does not acquire all leases
     */
    GapRun run(String prefix, int count, boolean gently) throws ElectionException, IOException, InterruptedException {
        try (HolderProcess holder = HolderProcess.start(address, prefix, count, ttl, folder)) {
            if (!holder.awaitAll(count, CostTrial.TO_TAKE, LOOK_EVERY, time)) {
                throw new ElectionException(
                        "%,d of %,d leases taken within %d s".formatted(holder.count().held(), count,
                                CostTrial.TO_TAKE.toSeconds()),
                        null);
            }
            try (HolderProcess heir = HolderProcess.start(address, prefix, count, ttl, folder)) {
                // The standby responds once it competes for all leases, and reaches its steady state one TTL later.
                heir.count();
                Waiting.pause(time, ttl);
                long killed = time.nanos();
                holder.kill();
                GapRun run = heir.awaitAll(count, CostTrial.TO_TAKE, LOOK_EVERY, time)
                        ? new GapRun(Optional.of(time.since(killed)), Optional.empty(), 0)
                        : GapRun.NOT_TAKEN_OVER;
                if (gently) {
                    heir.end();
                }
                return run;
            }
        }
    }
}
