package dev.highlander.bench.raft.node;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records an AOT cache (JEP 514) from a node that has been a leader, a follower and a successor, as the launcher does
 * for its own JVM. A restarted node can then vote and replicate without first loading hundreds of classes.
 */
public final class StartUpCache {
    private static final Duration LOAD = Duration.ofSeconds(1);
    private static final int TRANSFERS = 5;
    private static final int CLIENTS = 4;
    private static final int BYTES = 100;

    private StartUpCache() {}

    /**
     * Runs a group in which each node leads once, kills the leader, and saves its successor's cache.
     *
     * @param launch the settings for the training run, which later starts must share
     * @return the cache file; empty if this JVM cannot create one
     */
    public static Optional<Path> train(RaftLaunch launch, TimeSource time)
            throws ElectionException, IOException, InterruptedException {
        Path folder = launch.folder();
        try (RaftProcesses group = RaftProcesses.prepare(3, RaftProcesses.Storage.MEMORY, true, launch, time,
                options -> options)) {
            for (String id : group.ids()) {
                List<String> flags = new ArrayList<>(launch.flags());
                flags.add("-XX:AOTCacheOutput=" + folder.resolve(id + ".aot"));
                group.begin(id, launch.withFlags(flags));
            }
            for (RaftProcess node : group.running()) {
                node.awaitReady();
            }
            for (RaftProcess node : group.running()) {
                RaftProcess leader = group.awaitLeader();
                // Cold nodes may elect a node other than the target. Retry a few times, and then continue anyway.
                for (int tries = 0; leader != node && tries < TRANSFERS; tries++) {
                    leader.transfer(node.id()).join();
                    leader = group.awaitLeader();
                }
                node.load(CLIENTS, LOAD, BYTES);
                for (RaftProcess other : group.others(node)) {
                    other.load(CLIENTS, LOAD, BYTES);
                }
            }
            // The successor then also covers failure detection, campaigning, and replication to an unreachable peer.
            group.kill(group.awaitLeader().id());
            RaftProcess last = group.awaitLeader();
            last.load(CLIENTS, LOAD, BYTES);
            String id = last.id();
            group.others(last).forEach(other -> group.kill(other.id()));
            last.stop();
            Path file = folder.resolve(id + ".aot");
            return Files.isRegularFile(file) ? Optional.of(file) : Optional.empty();
        }
    }

    /** Returns a copy of the settings that uses a cache. */
    public static RaftLaunch use(RaftLaunch launch, Path cache) {
        List<String> flags = new ArrayList<>(launch.flags());
        flags.add("-XX:AOTCache=" + cache);
        return launch.withFlags(flags);
    }
}
