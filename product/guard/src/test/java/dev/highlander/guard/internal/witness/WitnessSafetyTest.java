package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.CURRENT;
import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.NO_WITNESSES;
import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.RELEASED;
import static dev.highlander.guard.internal.witness.World.LEASE;
import static dev.highlander.guard.internal.witness.World.TOLERANCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.internal.witness.World.Mistake;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The program never runs twice. More seeds: {@code scripts/it WitnessSafetyTest -Dhighlander.seeds=5000}. */
class WitnessSafetyTest {
    private static final long SEEDS = Long.getLong("highlander.seeds", 10);
    private static final Duration A_WHILE = LEASE.multipliedBy(2);

    /** A taker that knows no witnesses cannot tell that a deleted Lease had some, so with one, none is deleted. */
    @ParameterizedTest
    @EnumSource
    void underRandomFaultsProgramsNeverOverlapAndOneRunsInTheEnd(SimulatedPod.Kind third) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            World world = disturbed(Mistake.NONE, seed, third);
            world.heal();
            world.pass(TOLERANCE.plus(LEASE.multipliedBy(4)));
            assertThat(world.violations).as("seed %d", seed).isEmpty();
            assertThat(world.running()).as("seed %d", seed).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aScheduleFailsWithAnInjectedBugAndPassesWithoutIt(Mistake mistake) {
        World right = new World(Mistake.NONE, 1);
        provoke(mistake, right);
        assertThat(right.violations).as("%s", mistake).isEmpty();

        World wrong = new World(mistake, 1);
        provoke(mistake, wrong);
        assertThat(wrong.violations).as("%s", mistake).anyMatch(violation -> violation.endsWith("run at once"));
    }

    private static void provoke(Mistake mistake, World world) {
        SimulatedPod holder = world.pod(CURRENT);
        LeaseRecord backup = world.record();
        Host witness = world.controller(false);
        SimulatedPod taker = world.pod(switch (mistake) {
            case ONE_WITNESS_IS_ENOUGH, RELEASE_AT_THE_STOP_SIGNAL, RELEASE_OUTLIVES_ITS_CLAIM -> CURRENT;
            case OLD_AGENTS_SEE_ONE_LEASE -> RELEASED;
            default -> NO_WITNESSES;
        });
        switch (mistake) {
            case NONE, ONE_WITNESS_IS_ENOUGH, NO_LIMIT, OLD_AGENTS_SEE_ONE_LEASE -> world.isolate(holder, witness);
            case ONE_CLEARANCE_OF_THREE, CLEARANCES_OF_TWO_VERSIONS_ADD_UP, OLD_QUORUM_IS_DROPPED,
                    MAJORITY_OF_BOTH_LISTS_TOGETHER,
                    LIST_OF_THREE_LASTS_ONE_LEASE ->
                provokeMajority(mistake, world, holder, taker,
                        List.of(witness, world.controller(false), world.controller(false)));
            case NO_WAIT_AFTER_A_WRITE -> {
                world.passUntilWritten();
                world.isolate(holder);
            }
            case RELEASE_AT_THE_STOP_SIGNAL -> {
                holder.noApi = true;
                holder.exit(Duration.ofSeconds(10), State.DONE);
            }
            case GRANT_FOLLOWS_THE_RELEASE -> {
                SimulatedPod unlisted = world.podBeside(holder, CURRENT);
                world.pass(LEASE);
                LeaseRecord held = world.record();
                taker.frozen = true;
                holder.noApi = true;
                witness.noApi = true;
                holder.unreachable.add(witness);
                holder.exit(Duration.ZERO, State.DONE);
                world.pass(LEASE.dividedBy(3));
                assertThat(unlisted.runs()).isTrue();
                holder.unreachable.clear();
                holder.reviveClaim(held.get(Field.CLAIM), held.epoch());
            }
            case RELEASE_OUTLIVES_ITS_CLAIM -> {
                holder.noApi = true;
                holder.exit(Duration.ZERO, State.DONE);
                world.pass(LEASE);
                holder.heal();
                world.pass(LEASE);
                assertThat(taker.runs()).isTrue();
                taker.noApi = true;
                WitnessedLease lease = new WitnessedLease(world.record());
                Map<Witness, Boolean> _ = witness.ask(lease.offers(), new Network.Question(Request.Kind.RELEASE,
                        World.NAME, lease.terms().orElseThrow().key(), 0, 0, _ -> false, holder.revealed, 0), LEASE);
            }
            case FORGED_RESPONSE_COUNTS -> world.isolate(holder);
            case DEADLINE_FROM_THE_RESPONSE -> {
                holder.noApi = true;
                holder.inFlight = Optional.of(() -> {
                    world.isolate(holder);
                    world.pass(Duration.ofSeconds(8));
                });
            }
            case OLD_LIST_UNTIL_CONFIRMED -> {
                holder.afterWrite = written -> {
                    if (new WitnessedLease(written).witnesses().size() == 2) {
                        world.isolate(holder, witness);
                    }
                };
                world.controller(false);
            }
            case WITNESS_FORGETS_A_CLEARANCE -> {
                witness.noApi = true;
                holder.gatePaused = true;
                world.isolate(holder);
                world.pass(A_WHILE);
                holder.side = "";
            }
            case CLEARANCE_OUTLIVES_A_RENEWAL -> {
                clearAndInterrupt(world, holder, taker);
                world.heal();
                holder.gatePaused = true;
                world.pass(LEASE.dividedBy(2));
                holder.noApi = true;
            }
            case RESTARTED_WITNESS_VOUCHES -> {
                clearAndInterrupt(world, holder, taker);
                witness.restart();
                world.pass(LEASE);
                witness.noApi = true;
                holder.side = "";
                taker.noApi = false;
            }
            case RESTARTED_WITNESS_CLEARS_AT_ONCE -> {
                holder.noApi = true;
                world.pass(A_WHILE);
                witness.restart();
            }
            case DELETED_IS_LIKE_NEW, RESTORED_LIST_IS_TRUSTED -> {
                world.isolate(holder, witness);
                world.lease.record = Optional.empty();
                if (mistake == Mistake.RESTORED_LIST_IS_TRUSTED) {
                    world.lease.restore(backup);
                }
                taker.reboot();
            }
            case NO_VETO_FOR_THE_OWN_LEASE, NO_VETO_FOR_A_FREE_LEASE -> {
                taker.terminate();
                LeaseRecord snapshot = mistake == Mistake.NO_VETO_FOR_A_FREE_LEASE
                        ? world.record().expired(world.clock.instant())
                        : world.record();
                holder.terminate();
                SimulatedPod successor = world.pod(CURRENT);
                world.pass(A_WHILE);
                successor.noApi = true;
                witness.noApi = true;
                world.pass(A_WHILE);
                world.lease.restore(snapshot, snapshot.uid());
                holder.reappear();
            }
            case REMOVED_POD_IS_EVIDENCE, OTHER_NODES_BOOT_ID_COUNTS, PHASE_ALONE_COUNTS -> {
                world.isolate(holder, witness);
                holder.removed = mistake == Mistake.REMOVED_POD_IS_EVIDENCE;
                holder.failedPhase = mistake == Mistake.PHASE_ALONE_COUNTS;
                taker.reboot();
            }
            case NEIGHBOR_HAS_NO_GRACE_PERIOD -> {
                world.isolate(holder, witness);
                holder.removed = true;
                world.podBeside(holder, NO_WITNESSES);
                world.pass(World.GRACE_PERIOD);
                holder.terminate();
            }
            case CONTROLLER_COUNTS_AS_NEIGHBOR -> {
                world.isolate(holder, witness);
                world.podBeside(witness, NO_WITNESSES);
            }
            case EVIDENCE_OVERRULES_A_WITNESS -> {
                holder.noApi = true;
                world.podBeside(holder, NO_WITNESSES).bootId = "another machine with the same name";
            }
        }
        world.pass(TOLERANCE.plus(A_WHILE));
    }

    private static void provokeMajority(Mistake mistake, World world, SimulatedPod holder, SimulatedPod taker,
            List<Host> listed) {
        assertThat(world.witnesses()).hasSize(3);
        Host first = listed.get(0);
        Host second = listed.get(1);
        Host third = listed.get(2);
        switch (mistake) {
            case CLEARANCES_OF_TWO_VERSIONS_ADD_UP -> {
                holder.noApi = true;
                holder.unreachable.add(first);
                world.pass(A_WHILE);
                world.heal();
                world.pass(A_WHILE);
                assertThat(world.witnesses()).hasSize(3);
                holder.noApi = true;
                holder.unreachable.add(second);
                taker.unreachable.add(first);
            }
            case OLD_QUORUM_IS_DROPPED, MAJORITY_OF_BOTH_LISTS_TOGETHER -> {
                Host fourth = world.controller(false);
                Host fifth = world.controller(false);
                holder.unreachable.addAll(List.of(second, third));
                holder.beforeWrite = next -> holder.noApi |= new WitnessedLease(next).witnesses().stream()
                        .map(Witness::name)
                        .toList().equals(List.of(first.name, fourth.name, fifth.name));
            }
            case LIST_OF_THREE_LASTS_ONE_LEASE -> {
                holder.noApi = true;
                holder.unreachable.add(third);
                world.pod(RELEASED);
            }
            default -> world.isolate(holder, first, second);
        }
    }

    /** The taker gets its clearance, and loses the API server before it can write. */
    private static void clearAndInterrupt(World world, SimulatedPod holder, SimulatedPod taker) {
        holder.gatePaused = true;
        world.isolate(holder);
        taker.inFlight = Optional.of(() -> taker.noApi = true);
        world.pass(A_WHILE);
        assertThat(taker.noApi).isTrue();
    }

    private static World disturbed(Mistake mistake, long seed, SimulatedPod.Kind third) {
        World world = new World(mistake, seed);
        world.pod(CURRENT);
        world.pod(CURRENT);
        world.pod(third);
        world.controller(true);
        world.controller(false);
        LeaseRecord backup = world.record();
        for (int i = 0; i < 50; i++) {
            SimulatedPod holder = world.running().findFirst().orElseGet(world.pods::getFirst);
            Host host = world.random.nextInt(3) == 0
                    ? holder
                    : world.hosts.get(world.random.nextInt(world.hosts.size()));
            switch (world.random.nextInt(third == RELEASED ? 17 : 20)) {
                case 0 -> world.apiDown = !world.apiDown;
                case 1 -> host.noApi = !host.noApi;
                case 2 -> world.isolate(host);
                case 3 -> world.isolate(holder, host);
                case 4 -> world.isolate(world.hosts.stream()
                        .filter(each -> each == holder
                                || holder.confirmed.stream().map(Witness::name).anyMatch(each.name::equals))
                        .toArray(Host[]::new));
                case 5 -> host.frozen = !host.frozen;
                case 6 -> host.slow = !host.slow;
                case 7 -> host.restart();
                case 8 -> holder.gatePaused = !holder.gatePaused;
                case 9 -> world.pods.get(world.random.nextInt(world.pods.size())).reboot();
                case 10 -> world.lease.edit(
                        List.of(Field.HOLDER, Field.WITNESSES, Field.WITNESS_QUORUM, Field.WRITE_INTERVAL)
                                .get(world.random.nextInt(4)),
                        "");
                case 11 -> host.heal();
                case 12, 13 -> world.heal();
                case 14 -> {
                    holder.noApi = true;
                    holder.unreachable.add(host);
                }
                case 15 -> holder.exit(Duration.ofMillis(world.random.nextInt(5000)), State.DONE);
                case 16 -> holder.watches = !holder.watches;
                case 17 -> world.lease.record = Optional.empty();
                case 18 -> backup = world.lease.record.filter(record -> !record.get(Field.RECORDED_UID).isEmpty())
                        .orElse(backup);
                default -> world.lease.restore(backup);
            }
            world.pass(Duration.ofMillis(world.random.nextInt(world.random.nextInt(20) == 0 ? 200_000 : 20_000)));
        }
        return world;
    }
}
