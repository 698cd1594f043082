package dev.highlander.guard.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.guard.server.FakeLeases.Fault;
import dev.highlander.guard.server.ServerGuard.Start;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two servers and a leader around one lock. Requests are lost or land late, epochs end, servers restart, and pods are deleted by force. The
 * leader acts on outdated records, also between a node's read and its write.
 */
class LocksSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("highlander.long") ? 1000 : 100;
    private static final String LOCK = "worker";
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    @Test
    void noTwoProgramsRunNumbersRiseAndNoLockIsLeftBehind(@TempDir Path folder) throws IOException {
        int starts = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            starts += new World(folder.resolve(Integer.toString(seed)), seed).run();
        }
        assertThat(starts).as("starts in all runs").isGreaterThan(3 * SEEDS);
    }

    private static final class World {
        private final int seed;
        private final Random random;
        private final FakeLeases api = new FakeLeases();
        private final List<Server> servers;
        private final List<Pod> pods = new ArrayList<>();
        private final List<LeaseRecord> seenLocks = new ArrayList<>();
        private int podCount;
        private int starts;
        private long lastNumber;
        private String lastPod = "";

        World(Path folder, int seed) throws IOException {
            this.seed = seed;
            this.random = new Random(seed);
            this.servers = List.of(new Server(folder, "a"), new Server(folder, "b"));
            api.create(LOCK, LeaseRecord.fresh());
        }

        private final class Server {
            final Path directory;
            final String lease;
            /** Every record that its Lease has had. */
            final List<LeaseRecord> records = new ArrayList<>();
            Locks locks;
            long epoch;
            boolean live;

            Server(Path folder, String id) throws IOException {
                directory = folder.resolve(id);
                lease = "server.namesake." + id + "-10000-0";
                acquire();
                restart();
            }

            void restart() throws IOException {
                locks = new Locks(directory, api, other -> live && other.equals(current()), _ -> {},
                        InstantSource.fixed(NOW));
            }

            ServerEpoch current() {
                return new ServerEpoch(lease, epoch);
            }

            void acquire() {
                epoch++;
                live = true;
                records.add(LeaseRecord.fresh().with(Field.HOLDER, "namesake").with(Field.EPOCH, Long.toString(epoch)));
            }

            void expire() {
                live = false;
                pods.stream().filter(pod -> pod.server == this).forEach(pod -> pod.running = false);
                records.add(records.getLast().expired(NOW));
            }
        }

        private final class Pod {
            final String name = "pod-" + ++podCount;
            final Server server = pick(servers);
            Start next = Start.BEFORE_CLAIM;
            boolean running;
            boolean ending;
        }

        int run() throws IOException {
            api.faults = _ -> {
                if (random.nextInt(5) == 0) {
                    background();
                }
                return random.nextInt(4) == 0 ? pick(List.of(Fault.values())) : Fault.NONE;
            };
            for (int step = 0; step < 120; step++) {
                int choice = random.nextInt(20);
                if (pods.isEmpty() || (choice < 2 && pods.size() < 3)) {
                    pods.add(new Pod());
                } else if (choice < 10) {
                    start(pick(pods));
                } else if (choice < 12) {
                    pick(pods).running = false;
                } else if (choice < 15) {
                    end(pick(pods));
                } else if (choice < 16) {
                    pick(servers).restart();
                } else {
                    background();
                }
            }
            api.faults = _ -> Fault.NONE;
            List.copyOf(pods).forEach(this::end);
            api.lateWrites.forEach(Runnable::run);
            assertThat(api.get(LOCK).isFree()).as("seed %d: the lock is free once all pods have ended", seed).isTrue();
            return starts;
        }

        private void start(Pod pod) throws IOException {
            Server server = pod.server;
            if (pod.running || pod.ending || !server.live) {
                return;
            }
            ServerEpoch epoch = server.current();
            LockResult result = server.locks.take(new LockRequest("default", LOCK, pod.name, pod.name, "namesake", ""),
                    epoch,
                    pod.next);
            boolean claimFails = pod.next == Start.BEFORE_CLAIM && api.deletedPods.contains(pod.name);
            // The gate starts nothing under an epoch that has ended.
            if (result instanceof LockResult.Taken(long number) && !claimFails && server.live
                    && server.current().equals(epoch)) {
                assertThat(pods).as("seed %d: no other program runs", seed).noneMatch(other -> other.running);
                assertThat(number).as("seed %d: the number", seed)
                        .isGreaterThanOrEqualTo(pod.name.equals(lastPod) ? lastNumber : lastNumber + 1);
                pod.running = true;
                pod.next = Start.RESTART;
                lastNumber = number;
                lastPod = pod.name;
                starts++;
            }
        }

        private void end(Pod pod) {
            pod.running = false;
            pod.ending = random.nextBoolean(); // otherwise it may want its lock again
            try {
                pod.server.locks.release(pod.name, Outcome.STOPPED);
                pods.remove(pod);
            } catch (IOException _) {
                // It is tried again.
            }
        }

        private void background() {
            seenLocks.add(api.get(LOCK));
            int choice = random.nextInt(10);
            Server server = pick(servers);
            if (choice < 3 && !api.lateWrites.isEmpty()) {
                api.lateWrites.remove(random.nextInt(api.lateWrites.size())).run();
            } else if (choice == 3 && server.live) {
                server.expire();
            } else if (choice < 6 && !server.live) {
                server.acquire();
            } else if (choice == 6 && !pods.isEmpty()) {
                api.deletedPods.add(pick(pods).name);
            } else {
                lead(random.nextBoolean() ? seenLocks.getLast() : pick(seenLocks), server);
            }
        }

        private void lead(LeaseRecord lock, Server server) {
            LeaseRecord seen = random.nextBoolean() ? server.records.getLast() : pick(server.records);
            ServerEpoch epoch = LockRecords.serverOf(lock).orElse(null);
            if (epoch != null && epoch.lease().equals(server.lease) && epoch.isOver(seen)) {
                api.write(LOCK, LockRecords.expired(lock, seen, NOW));
            }
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}
