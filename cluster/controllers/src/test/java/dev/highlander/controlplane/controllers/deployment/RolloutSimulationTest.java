package dev.highlander.controlplane.controllers.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/**
 * Changes a Deployment randomly during rollouts against a fake API server, with stale caches and controllers that crash
 * between any two writes. Checks that the surge and availability limits always hold, and that the rollout converges.
 */
class RolloutSimulationTest {
    @Property(seed = "1", tries = 200, shrinking = ShrinkingMode.OFF)
    void aDeploymentKeepsItsLimitsAndArrives(@ForAll long seed) {
        Simulation simulation = new Simulation(new Random(seed));
        for (int i = 0; i < 150; i++) {
            simulation.step();
        }
        simulation.settle();
    }

    private static final class SimulatedPod {
        boolean ready;
        /** Whether its ReplicaSet's status counts it as ready; the controller can protect only those pods. */
        boolean reported;
        /** Terminating; its containers still run. */
        boolean leaving;
    }

    private static final class Simulation {
        private static final String BAD = "never-ready";

        private final Random random;
        private Instant now = Instant.parse("2026-01-01T00:00:00Z");
        private long version = 1;
        private Deployment deployment;
        private final Map<String, ReplicaSet> sets = new TreeMap<>();
        private final Map<String, List<SimulatedPod>> pods = new HashMap<>();
        /** What the controllers see. */
        private Deployment seen;
        private final Map<String, ReplicaSet> copies = new TreeMap<>();
        /** The versions that the deployment controller has written and waits to see. */
        private final Map<String, String> awaited = new HashMap<>();
        /** The loosest limits since the last steady state, because tighter limits need not be met immediately. */
        private int most;
        private int leastAvailable;
        private boolean alwaysRecreated;
        private final List<String> history = new ArrayList<>();

        Simulation(Random random) {
            this.random = random;
            deployment = Samples.deployment(random.nextInt(8), "a", 1 + random.nextInt(3), random.nextInt(3));
            seen = deployment;
            remember(true);
        }

        void step() {
            now = now.plusMillis(random.nextInt(2000));
            switch (random.nextInt(12)) {
                case 0 -> change();
                case 1, 2, 3 -> deliver(random.nextInt(3) == 0);
                case 4, 5, 6 -> deploymentTurn(random.nextInt(4) == 0 ? random.nextInt(3) : Integer.MAX_VALUE);
                case 7, 8, 9 -> replicaSetTurn(random.nextInt(4) == 0 ? random.nextInt(3) : Integer.MAX_VALUE);
                default -> nodes();
            }
        }

        /** Stops the changes, sets a working image, and runs to convergence. */
        void settle() {
            user(deployment.getSpec().getTemplate().getSpec().getContainers().getFirst().getImage().equals(BAD)
                    ? new DeploymentBuilder(deployment).editSpec().withTemplate(Samples.template("good"))
                            .withPaused(false).endSpec().build()
                    : new DeploymentBuilder(deployment).editSpec().withPaused(false).endSpec().build());
            long before = -1;
            for (int round = 0; before != version; round++) {
                assertThat(round).as("rounds until nothing changes").isLessThan(500);
                before = version;
                deliver(true);
                deploymentTurn(Integer.MAX_VALUE);
                deliver(true);
                for (int i = 0; i < sets.size(); i++) {
                    replicaSetTurn(i, Integer.MAX_VALUE);
                }
                sets.forEach((name, set) -> {
                    boolean works = works(set);
                    boolean gone = pods(name).removeIf(pod -> pod.leaving);
                    boolean changed = pods(name).stream().anyMatch(pod -> pod.ready != works);
                    pods(name).forEach(pod -> pod.ready = works);
                    version += gone || changed ? 1 : 0;
                });
            }
            check();
        }

        private void check() {
            int replicas = deployment.getSpec().getReplicas();
            DeploymentReplicaSets lineage = DeploymentReplicaSets.of(deployment, sets.values());
            ReplicaSet current = Objects.requireNonNull(lineage.current(), "there is no current one in " + this);
            assertThat(Sizes.available(current)).as("available pods of %s", this).isEqualTo(replicas);
            assertThat(lineage.old()).allSatisfy(set -> assertThat(pods(set.getMetadata().getName())).isEmpty())
                    .hasSizeLessThanOrEqualTo(deployment.getSpec().getRevisionHistoryLimit());
            assertThat(lineage.old()).allSatisfy(
                    set -> assertThat(Revisions.of(set)).isLessThan(Revisions.of(current)));
            assertThat(Revisions.annotations(deployment)).containsEntry(Revisions.REVISION,
                    Long.toString(Revisions.of(current)));
            assertThat(deployment.getStatus().getObservedGeneration())
                    .isEqualTo(deployment.getMetadata().getGeneration());
            assertThat(deployment.getStatus().getConditions())
                    .extracting(DeploymentCondition::getType, DeploymentCondition::getReason)
                    .containsExactlyInAnyOrder(
                            tuple("Available", "MinimumReplicasAvailable"),
                            tuple("Progressing", "NewReplicaSetAvailable"));
        }

        private void change() {
            DeploymentBuilder next = new DeploymentBuilder(deployment);
            user(switch (random.nextInt(7)) {
                case 0, 1 -> next.editSpec().withReplicas(random.nextInt(12)).endSpec().build();
                case 2, 3 -> next.editSpec().withTemplate(Samples.template(
                        List.of("a", "b", "c", "d", BAD).get(random.nextInt(5)))).endSpec().build();
                case 4 -> next.editSpec().withPaused(random.nextInt(3) == 0).endSpec().build();
                case 5 -> next.editSpec().editOrNewStrategy().withType("RollingUpdate").withNewRollingUpdate()
                        .withMaxSurge(new IntOrString(random.nextInt(3)))
                        .withMaxUnavailable(new IntOrString(1 + random.nextInt(2)))
                        .endRollingUpdate().endStrategy().endSpec().build();
                default -> random.nextInt(3) > 0
                        ? deployment
                        : next.editSpec().withNewStrategy().withType("Recreate").endStrategy().endSpec().build();
            });
        }

        private void user(Deployment changed) {
            if (!changed.getSpec().equals(deployment.getSpec())) {
                history.add("user: " + Limits.of(changed) + " paused=" + changed.getSpec().getPaused() + " "
                        + changed.getSpec().getTemplate().getSpec().getContainers().getFirst().getImage());
                deployment = new DeploymentBuilder(changed).editMetadata().withResourceVersion("" + ++version)
                        .withGeneration(deployment.getMetadata().getGeneration() + 1).endMetadata().build();
                remember(false);
            }
        }

        private void remember(boolean calm) {
            Limits limits = Limits.of(deployment);
            most = calm ? limits.most() : Math.max(most, limits.most());
            int least = limits.rolling() ? limits.leastAvailable() : 0;
            leastAvailable = calm ? least : Math.min(leastAvailable, least);
            alwaysRecreated = !limits.rolling() && (calm || alwaysRecreated);
        }

        /** Updates the controllers' caches, fully or partly. */
        private void deliver(boolean all) {
            if (all || random.nextBoolean()) {
                seen = deployment;
            }
            sets.forEach((name, set) -> {
                if (all || random.nextBoolean()) {
                    copies.put(name, set);
                }
            });
            copies.keySet().retainAll(sets.keySet());
        }

        private void deploymentTurn(int writes) {
            if (awaited.entrySet().stream().anyMatch(one -> {
                String shown = one.getKey().isEmpty()
                        ? seen.getMetadata().getResourceVersion()
                        : copies.containsKey(one.getKey())
                                ? copies.get(one.getKey()).getMetadata().getResourceVersion()
                                : "0";
                return Long.parseLong(shown) < Long.parseLong(one.getValue());
            })) {
                return;
            }
            awaited.clear();
            Rollout rollout = new Rollout(seen, copies.values(), set -> !pods(set.getMetadata().getName()).isEmpty(),
                    now);
            int done = 0;
            for (Write write : rollout.decide().writes()) {
                if (done++ >= writes) {
                    // A restarted controller lists the current state.
                    deliver(true);
                    awaited.clear();
                    return;
                }
                if (!apply(write)) {
                    return;
                }
            }
        }

        /** Returns false on a conflict. */
        private boolean apply(Write write) {
            switch (write) {
                case Write.Create(ReplicaSet set) -> {
                    String name = set.getMetadata().getName();
                    assertThat(sets).as("a name that is taken").doesNotContainKey(name);
                    history.add("deployment controller: " + name + " new " + Sizes.wanted(set));
                    put(new ReplicaSetBuilder(set).editMetadata().withUid(name).withGeneration(1L)
                            .withCreationTimestamp(now.toString()).endMetadata().build());
                }
                case Write.Change(ReplicaSet before, ReplicaSet after) -> {
                    ReplicaSet stored = sets.get(before.getMetadata().getName());
                    if (stored == null || !stored.getMetadata().getResourceVersion()
                            .equals(before.getMetadata().getResourceVersion())) {
                        return false;
                    }
                    history.add("deployment controller: " + before.getMetadata().getName() + " "
                            + Sizes.wanted(before) + " -> " + Sizes.wanted(after) + " of "
                            + seen.getSpec().getReplicas());
                    boolean same = after.getSpec().equals(before.getSpec());
                    put(new ReplicaSetBuilder(after).editMetadata()
                            .withGeneration(before.getMetadata().getGeneration() + (same ? 0 : 1)).endMetadata()
                            .build());
                }
                case Write.Delete(ReplicaSet set) -> {
                    assertThat(pods(set.getMetadata().getName())).as("pods of a replica set that is forgotten")
                            .allMatch(pod -> pod.leaving);
                    sets.remove(set.getMetadata().getName());
                    copies.remove(set.getMetadata().getName());
                    awaited.remove(set.getMetadata().getName());
                    version++;
                }
                case Write.Status(Deployment after) -> {
                    if (!after.getMetadata().getResourceVersion()
                            .equals(deployment.getMetadata().getResourceVersion())) {
                        return false;
                    }
                    deployment = new DeploymentBuilder(after).editMetadata().withResourceVersion("" + ++version)
                            .endMetadata().build();
                    awaited.put("", "" + version);
                }
            }
            return true;
        }

        private void put(ReplicaSet set) {
            ReplicaSet stored = new ReplicaSetBuilder(set).editMetadata().withResourceVersion("" + ++version)
                    .endMetadata().build();
            sets.put(stored.getMetadata().getName(), stored);
            awaited.put(stored.getMetadata().getName(), "" + version);
        }

        private void replicaSetTurn(int writes) {
            if (!sets.isEmpty()) {
                replicaSetTurn(random.nextInt(sets.size()), writes);
            }
        }

        /** Imitates the ReplicaSet controller: it scales first, and writes the status once the pods match. */
        private void replicaSetTurn(int number, int writes) {
            String name = List.copyOf(sets.keySet()).get(number);
            ReplicaSet set = copies.get(name);
            if (set == null) {
                return;
            }
            List<SimulatedPod> all = pods(name);
            int surplus = (int) all.stream().filter(pod -> !pod.leaving).count() - Sizes.wanted(set);
            for (int i = 0; i < Math.min(Math.abs(surplus), writes); i++) {
                if (surplus < 0) {
                    all.add(new SimulatedPod());
                    created(name);
                } else {
                    SimulatedPod pod = all.stream().filter(one -> !one.leaving)
                            .min(Comparator.comparing((SimulatedPod one) -> one.ready)
                                    .thenComparing(one -> one.reported))
                            .orElseThrow();
                    pod.leaving = true;
                    deleted(pod);
                }
                version++;
            }
            if (surplus != 0) {
                history.add("replica set controller: " + name + " for " + Sizes.wanted(set) + ", now "
                        + all.stream().filter(one -> !one.leaving).count() + " with ready "
                        + all.stream().filter(one -> !one.leaving && one.ready).count());
            }
            ReplicaSet stored = sets.get(name);
            if (surplus != 0 || stored == null || !stored.getMetadata().getResourceVersion().equals(set.getMetadata()
                    .getResourceVersion())) {
                return;
            }
            all.forEach(pod -> pod.reported = pod.ready);
            int ready = (int) all.stream().filter(pod -> pod.ready && !pod.leaving).count();
            ReplicaSet reported = new ReplicaSetBuilder(set).withNewStatus().withReplicas(Sizes.wanted(set))
                    .withReadyReplicas(ready).withAvailableReplicas(ready)
                    .withObservedGeneration(set.getMetadata().getGeneration()).endStatus().build();
            if (!reported.getStatus().equals(set.getStatus())) {
                sets.put(name, new ReplicaSetBuilder(reported).editMetadata().withResourceVersion("" + ++version)
                        .endMetadata().build());
            }
        }

        private void created(String set) {
            assertThat(living()).as("pods after %s", this).isLessThanOrEqualTo(most);
            if (alwaysRecreated) {
                pods.forEach((name, all) -> assertThat(name.equals(set) || all.isEmpty())
                        .as("old pods beside new ones of %s after %s", set, this).isTrue());
            }
        }

        private void deleted(SimulatedPod pod) {
            if (pod.reported) {
                assertThat(pods.values().stream().flatMap(List::stream).filter(one -> one.ready && !one.leaving)
                        .count()).as("available pods after %s", this).isGreaterThanOrEqualTo(leastAvailable);
            }
        }

        /** Makes pods ready and removes terminating ones. */
        private void nodes() {
            pods.values().forEach(all -> all.removeIf(pod -> pod.leaving && random.nextBoolean()));
            sets.forEach((name, set) -> pods(name)
                    .forEach(pod -> pod.ready |= works(set) && random.nextBoolean()));
            Limits limits = Limits.of(deployment);
            boolean calm = deployment.getStatus() != null
                    && deployment.getMetadata().getGeneration().equals(deployment.getStatus().getObservedGeneration())
                    && sets.values().stream().allMatch(Sizes::settled) && living() <= limits.most()
                    && Sizes.sum(sets.values(), Sizes::wanted) <= limits.most();
            if (calm) {
                remember(true);
            }
        }

        private long living() {
            return pods.values().stream().flatMap(List::stream).filter(pod -> !pod.leaving).count();
        }

        private List<SimulatedPod> pods(String set) {
            return pods.computeIfAbsent(set, _ -> new ArrayList<>());
        }

        @Override
        public String toString() {
            StringBuilder text = new StringBuilder(deployment.getSpec().getStrategy() + " " + Limits.of(deployment)
                    + " " + deployment.getStatus());
            sets.forEach((name, set) -> text.append('\n').append(name).append(" wants ").append(Sizes.wanted(set))
                    .append(" has ").append(pods(name).size()).append(' ').append(Revisions.annotations(set))
                    .append(' ').append(set.getStatus()));
            return text + "\n" + String.join("\n", history);
        }

        private static boolean works(ReplicaSet set) {
            return !set.getSpec().getTemplate().getSpec().getContainers().getFirst().getImage().equals(BAD);
        }
    }
}
