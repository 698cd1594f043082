package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.Waiting;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** One process has many leases and is killed; how long it takes until another, which has waited for all of them, has the last. */
final class SuccessionTrial {
    private static final Duration LOOK_EVERY = Duration.ofMillis(100);

    private final StoreAddress address;
    private final Duration ttl;
    private final Path folder;
    private final TimeSource time;

    /**
     * On a store.
     *
     * @param ttl of the leases
     * @param folder where the processes log
     */
    SuccessionTrial(StoreAddress address, Duration ttl, Path folder, TimeSource time) {
        this.address = address;
        this.ttl = ttl;
        this.folder = folder;
        this.time = time;
    }

    /**
     * Does it once.
     *
     * @param gently whether the leases are released in the end
     * @throws ElectionException if the first process does not get all leases, so that there is nothing to take over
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
                // It answers once it has asked for all of them; a time to live later it waits as it would for days.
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
