package dev.highlander.ownership.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.raft.RaftConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates three overloaded nodes, whose timers, messages and disk writes are each late by between half and all of a
 * given delay.
 */
class SlowRaftGroupTest {
    private static final LeaseName LEASE = LeaseName.of("leader");
    private static final int SEEDS = Boolean.getBoolean("highlander.long") ? 20 : 2;

    /** An empty election timeout follows the lease. */
    @ParameterizedTest
    @CsvSource({"500,5s,''", "1000,15s,''", "2000,30s,6s", "5000,60s,15s", "10000,120s,30s"})
    void aLeaseThatIsLongEnoughIsGrantedAndKept(long delayMillis, String ttl, String election) {
        for (long seed = 0; seed < SEEDS; seed++) {
            SlowGroup group = new SlowGroup(seed, config(ttl, election), Duration.ofMillis(delayMillis));
            group.runDelays(200);
            List<Machine> owners = group.checker.owners(LEASE);
            long terms = group.count(Occurrence.TERMS);
            long gains = group.count(Occurrence.ELECTIONS);

            group.runDelays(600);

            assertThat(group.checker.owners(LEASE)).as("owners, seed %d", seed).hasSize(1).isEqualTo(owners);
            assertThat(group.count(Occurrence.TERMS)).as("terms, seed %d", seed).isEqualTo(terms);
            assertThat(group.count(Occurrence.ELECTIONS)).as("gains, seed %d", seed).isEqualTo(gains);
            assertThat(group.checker.violations()).as("seed %d", seed).isEmpty();
        }
    }

    /** Heartbeats that are regular for a while can halve the timeouts once too often. */
    @ParameterizedTest
    @ValueSource(longs = {500, 1_000})
    void shortTimeoutsBackOffUntilTheOwnerHardlyChanges(long delayMillis) {
        for (long seed = 0; seed < SEEDS; seed++) {
            SlowGroup group = new SlowGroup(seed, config("15s", "150ms"), Duration.ofMillis(delayMillis));
            group.runDelays(200);
            long gains = group.count(Occurrence.ELECTIONS);

            group.runDelays(600);

            assertThat(group.checker.owners(LEASE)).as("owners, seed %d", seed).hasSize(1);
            assertThat(group.count(Occurrence.ELECTIONS) - gains).as("gains, seed %d", seed).isLessThanOrEqualTo(1);
            assertThat(group.checker.violations()).as("seed %d", seed).isEmpty();
        }
    }

    /** A commit takes two to three delays, and a lease must outlast two commits. */
    @ParameterizedTest
    @ValueSource(longs = {500, 2_000, 10_000})
    void aLeaseThatIsTooShortHasNoOwnerUntilTheMachinesRecover(long delayMillis) {
        for (long seed = 0; seed < SEEDS; seed++) {
            SlowGroup group = new SlowGroup(seed, config("500ms", ""), Duration.ofMillis(delayMillis));
            group.runDelays(100);
            assertThat(group.checker.owners(LEASE)).as("seed %d", seed).isEmpty();

            group.slowDown(0);
            group.run(Duration.ofSeconds(30));

            assertThat(group.checker.owners(LEASE)).as("seed %d", seed).hasSize(1);
            assertThat(group.checker.violations()).as("seed %d", seed).isEmpty();
        }
    }

    private static RaftConfig config(String ttl, String election) {
        return RaftConfig.fromEnvironment(Map.of("HOSTNAME", "a", "HIGHLANDER_RAFT_MEMBERS", "a=a:1",
                "HIGHLANDER_RAFT_INSECURE", "true", "HIGHLANDER_LEADER_LOCK_TTL", ttl,
                "HIGHLANDER_RAFT_ELECTION_TIMEOUT", election));
    }

    /** A group that has an owner, and then turns slow. With an even seed the owner dies at that moment. */
    private static final class SlowGroup {
        final World world;
        final InvariantChecker checker;
        final Network network;
        final Duration delay;
        final List<Node> nodes = new ArrayList<>();

        SlowGroup(long seed, RaftConfig config, Duration delay) {
            this.delay = delay;
            world = new World(seed, false);
            checker = new InvariantChecker(world);
            Duration ttl = config.leaseTtl();
            Scenario.LeaseSpec leaseSpec = new Scenario.LeaseSpec(LEASE, ttl, ttl.dividedBy(50), ttl, List.of(0, 1, 2),
                    List.of(9, 9, 9), List.of(ttl, ttl, ttl));
            Scenario scenario = new Scenario(3, 0.01, List.of(leaseSpec), Network.Conditions.HEALTHY, 0, 0.4, 0, false,
                    false, 0,
                    Scenario.Servers.draw(world, ttl.toNanos()));
            network = new Network(world);
            SimulationContext context = new SimulationContext(world, network, checker, scenario, Candidates.REAL);
            RaftGroup group = new RaftGroup(context, config);
            Target target = new Target(world, new Machine(world, "target", 0, 0), checker);
            for (int i = 0; i < scenario.machines(); i++) {
                nodes.add(new Node(context, group, target, i));
            }
            group.setNodes(nodes);
            nodes.forEach(Node::boot);
            run(ttl.multipliedBy(3).plusSeconds(5));
            assertThat(checker.owners(LEASE)).hasSize(1);
            Machine first = checker.owners(LEASE).getFirst();

            slowDown(delay.toNanos());
            if (seed % 2 == 0) {
                nodes.stream().filter(node -> node.machine() == first).forEach(Node::crash);
            }
        }

        void slowDown(long nanos) {
            nodes.forEach(node -> node.machine().slowDown(nanos));
            network.change(nanos == 0 ? Network.Conditions.HEALTHY : new Network.Conditions(0, 0, 1, nanos / 2, nanos));
        }

        void runDelays(int count) {
            run(delay.multipliedBy(count));
        }

        void run(Duration duration) {
            world.runUntil(world.now() + duration.toNanos());
        }

        long count(Occurrence occurrence) {
            return world.tally().of(occurrence);
        }
    }
}
