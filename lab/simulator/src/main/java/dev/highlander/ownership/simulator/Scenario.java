package dev.highlander.ownership.simulator;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.LeaseName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The parameters of one simulation, drawn from its seed.
 *
 * @param machines the number of nodes, from 2 to 7
 * @param drift the bound on relative clock drift with which the electors are configured
 * @param leaseSpecs the leases
 * @param faultyNetwork the network conditions during the fault phase
 * @param faultEvery the mean interval between faults, in nanoseconds
 * @param actEvery the mean interval between an owner's actions, as a fraction of the TTL
 * @param pauseInAct the probability of a pause between an ownership check and its write
 * @param suspends whether hosts can be suspended, which breaks the drift bound
 * @param losesData whether the store can lose data
 * @param faultsUntil the length of the fault phase, in nanoseconds
 * @param servers the settings and faults of replicated stores
 */
record Scenario(int machines, double drift, List<LeaseSpec> leaseSpecs, Network.Conditions faultyNetwork,
        long faultEvery, double actEvery,
        double pauseInAct, boolean suspends, boolean losesData, long faultsUntil,
        Servers servers) {
    private static final long MILLI = 1_000_000;
    private static final List<Long> TTLS = List.of(500L, 500L, 1_000L, 2_000L, 5_000L, 15_000L, 30_000L);

    /**
     * One lease and its candidates.
     *
     * @param lease its name
     * @param ttl its TTL; an upper bound if the candidates' TTLs differ
     * @param margin the safety margin of each deadline; sometimes zero, so that it cannot mask a bug
     * @param drain how long a handover waits for actions in flight
     * @param candidates the numbers of the nodes that compete for it
     * @param priorities their priorities
     * @param ttls their TTLs, which are usually equal
     */
    record LeaseSpec(LeaseName lease, Duration ttl, Duration margin, Duration drain, List<Integer> candidates,
            List<Integer> priorities, List<Duration> ttls) {
        boolean ttlsAlike() {
            return ttls.stream().distinct().count() == 1;
        }

        ElectorConfig config(int candidate, String holder, double drift) {
            Duration its = ttls.get(candidates.indexOf(candidate));
            return ElectorConfig.builder(lease.value(), holder).ttl(its).margin(margin).drift(drift).drain(drain)
                    .priority(priorities.get(candidates.indexOf(candidate))).build();
        }
    }

    /**
     * The settings and faults of a replicated store.
     *
     * @param synchronous whether responses wait for replication
     * @param lag the usual maximum replication lag, in nanoseconds
     * @param failsOver whether a replica can be promoted
     * @param jumps whether the servers' wall clocks can be stepped
     * @param sessions whether clients have dedicated sessions, whose end the server can detect
     * @param cutsSessions whether the network can close a live process's session
     */
    record Servers(boolean synchronous, long lag, boolean failsOver, boolean jumps, boolean sessions,
            boolean cutsSessions) {
        static Servers draw(World world, long ttl) {
            return new Servers(world.chance(0.3), world.logUniform(100_000, ttl / 2), world.chance(0.5),
                    world.chance(0.3),
                    world.chance(0.8), world.chance(0.2));
        }
    }

    static Scenario draw(World world, StoreKind store) {
        int machines = store.drawNodes(world);
        // All leases use similar TTLs, so that the same faults affect them all.
        long ttl = TTLS.get((int) world.between(0, TTLS.size() - 1)) * MILLI;
        List<LeaseSpec> leaseSpecs = new ArrayList<>();
        int count = world.chance(0.6) ? 1 : (int) world.between(2, 3);
        for (int i = 0; i < count; i++) {
            leaseSpecs.add(leaseSpec(world, store, i, machines,
                    i == 0 ? ttl : Math.max(500 * MILLI, world.between(ttl / 2, ttl))));
        }
        double[] drifts = {0.001, 0.01, 0.01, 0.05};
        return new Scenario(machines, drifts[(int) world.between(0, 3)], List.copyOf(leaseSpecs),
                faultyNetwork(world, ttl),
                world.logUniform(ttl / 6, ttl * 2), 0.05 + world.random().nextDouble() * 0.4,
                world.chance(0.5) ? 0.03 : 0, world.chance(0.15), world.chance(0.15), world.between(4, 10) * ttl,
                Servers.draw(world, ttl));
    }

    /** The longest TTL, in nanoseconds. */
    long ttl() {
        return leaseSpecs.stream().mapToLong(leaseSpec -> leaseSpec.ttl().toNanos()).max().orElseThrow();
    }

    /**
     * Draws a machine's drift in parts per million. Any two differ by less than the bound, and often by almost that
     * much.
     */
    long drawDrift(World world) {
        long most = (long) (drift * 1_000_000 * 0.49);
        return world.chance(0.5) ? (world.chance(0.5) ? most : -most) : world.between(-most, most);
    }

    /** Draws the error of a machine's wall clock. */
    long drawWallOffset(World world) {
        return world.chance(0.4) ? 0 : drawJump(world);
    }

    /** Draws the size of a wall clock step. */
    long drawJump(World world) {
        long amount = world.logUniform(ttl() / 50, 2 * ttl());
        return world.chance(0.5) ? amount : -amount;
    }

    private static LeaseSpec leaseSpec(World world, StoreKind store, int number, int machines, long ttl) {
        List<Integer> candidates = new ArrayList<>();
        List<Integer> priorities = new ArrayList<>();
        List<Duration> ttls = new ArrayList<>();
        boolean ranked = world.chance(0.3);
        boolean alike = world.chance(0.8);
        double wanted = store.drawWanted(world);
        for (int i = 0; i < machines; i++) {
            if (i < 2 || world.chance(wanted)) {
                candidates.add(i);
                priorities.add(ranked ? (int) world.between(6, 9) : 9);
                ttls.add(Duration.ofNanos(alike ? ttl : Math.max(500 * MILLI, world.between(ttl / 2, ttl))));
            }
        }
        long margin = world.chance(0.5) ? 0 : ttl / 50;
        return new LeaseSpec(LeaseName.of("lease-" + number), Duration.ofNanos(ttl), Duration.ofNanos(margin),
                Duration.ofNanos(world.logUniform(ttl / 20, ttl * 2)), List.copyOf(candidates), List.copyOf(priorities),
                List.copyOf(ttls));
    }

    private static Network.Conditions faultyNetwork(World world, long ttl) {
        if (world.chance(0.2)) {
            return Network.Conditions.HEALTHY;
        }
        long usual = world.logUniform(200_000, Math.max(MILLI, ttl / 20));
        return new Network.Conditions(world.chance(0.5) ? 0 : world.random().nextDouble() * 0.3,
                world.chance(0.5) ? 0 : world.random().nextDouble() * 0.3,
                world.chance(0.5) ? 0 : world.random().nextDouble() * 0.3, usual, ttl + ttl / 5);
    }
}
