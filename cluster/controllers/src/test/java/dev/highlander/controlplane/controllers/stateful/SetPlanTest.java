package dev.highlander.controlplane.controllers.stateful;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SetPlanTest {
    private final SetWorld world = new SetWorld();

    /** Alternates reconciles and the cluster's reactions until they converge. */
    private List<String> run() {
        List<String> all = new ArrayList<>();
        for (List<String> steps = world.turn(); !steps.isEmpty(); steps = world.turn()) {
            all.addAll(steps);
            world.settle();
        }
        return all;
    }

    @Test
    void podsComeOneAfterTheOtherEachWithItsClaim() {
        assertThat(world.turn()).containsExactly("claim 0", "pod 0 db-1");
        assertThat(world.turn()).as("the first is not ready yet").isEmpty();
        world.ready(0);
        assertThat(world.turn()).containsExactly("claim 1", "pod 1 db-1");
        world.ready(1);
        world.down(0);
        assertThat(world.turn()).as("the first is no longer ready").isEmpty();
    }

    @Test
    void aPodHasItsNameItsHostAndItsVolume() {
        world.turn();
        Pod pod = requireNonNull(world.pods.get(0));
        assertThat(pod.getMetadata().getName()).isEqualTo("db-0");
        assertThat(pod.getMetadata().getLabels()).containsEntry("app", "db")
                .containsEntry("statefulset.kubernetes.io/pod-name", "db-0")
                .containsEntry("apps.kubernetes.io/pod-index", "0").containsEntry("controller-revision-hash", "db-1");
        assertThat(pod.getSpec().getHostname()).isEqualTo("db-0");
        assertThat(pod.getSpec().getSubdomain()).isEqualTo("db");
        assertThat(pod.getSpec().getVolumes()).extracting(Volume::getName).containsExactly("data");
        PersistentVolumeClaim claim = requireNonNull(world.claims.get("data-db-0"));
        assertThat(claim.getMetadata().getLabels()).containsEntry("app", "db");
        assertThat(claim.getMetadata().getOwnerReferences()).isNullOrEmpty();
    }

    @Test
    void inParallelAllComeAndGoAtOnce() {
        world.parallel().with(old -> old.editSpec().withNewOrdinals(5).endSpec());
        assertThat(world.turn()).containsExactly("claim 5", "pod 5 db-1", "claim 6", "pod 6 db-1", "claim 7",
                "pod 7 db-1");
        world.settle();
        world.replicas(1);
        assertThat(world.turn()).containsExactly("delete 6", "delete 7");
    }

    @Test
    void podsGoFromTheHighestNumberDownWhenAllOthersAreWell() {
        run();
        world.replicas(1);
        world.down(0);
        assertThat(world.turn()).as("the one that stays is down").isEmpty();
        world.ready(0);
        assertThat(world.turn()).containsExactly("delete 2");
        assertThat(world.turn()).as("the first is still ending").isEmpty();
        world.settle();
        assertThat(world.turn()).containsExactly("delete 1");
    }

    @Test
    void scaleToZeroWaitsForUnhealthyPods() {
        run();
        world.replicas(0);
        world.down(1);
        world.down(2);
        assertThat(world.turn()).isEmpty();
        world.ready(2);
        assertThat(world.turn()).containsExactly("delete 2");
    }

    @Test
    void recreatesFailedPodUnderItsName() {
        run();
        world.fail(1);
        assertThat(world.turn()).containsExactly("delete 1");
        world.settle();
        assertThat(world.turn()).containsExactly("pod 1 db-1");
    }

    @Test
    void anUpdateGoesFromTheHighestNumberDownToThePartitionAndGoesOnWhenItFalls() {
        run();
        world.rolling(2, 1).image("2");
        assertThat(run()).containsExactly("delete 2", "pod 2 db-2");
        assertThat(world.set.getStatus().getCurrentRevision()).isEqualTo("db-1");
        assertThat(world.set.getStatus().getUpdatedReplicas()).isEqualTo(1);

        world.delete(0);
        world.settle();
        assertThat(world.turn()).as("below the partition the old revision comes back").containsExactly("pod 0 db-1");
        world.settle();

        world.rolling(0, 1);
        assertThat(run()).containsExactly("delete 1", "pod 1 db-2", "delete 0", "pod 0 db-2");
        assertThat(world.set.getStatus().getCurrentRevision()).isEqualTo("db-2");
    }

    @Test
    void asManyPodsAreReplacedAtOnceAsMayBeUnavailable() {
        world.parallel();
        run();
        world.rolling(0, 2).image("2");
        assertThat(world.turn()).containsExactly("delete 2", "delete 1");
        assertThat(world.turn()).isEmpty();
    }

    @Test
    void onDeleteStrategyUpdatesOnlyDeletedPods() {
        run();
        world.with(old -> old.editSpec().withNewUpdateStrategy().withType("OnDelete").endUpdateStrategy().endSpec())
                .image("2");
        assertThat(run()).isEmpty();
        world.delete(1);
        world.settle();
        assertThat(run()).containsExactly("pod 1 db-2");
    }

    @Test
    void nextUpdateReplacesBrokenPodFirst() {
        world.parallel();
        run();
        world.image("broken");
        world.turn();
        world.end(2);
        assertThat(world.turn()).containsExactly("pod 2 db-broken");
        world.down(2);
        assertThat(world.turn()).isEmpty();
        world.image("3");
        assertThat(world.turn()).containsExactly("delete 2");
    }

    @Test
    void claimsGoWithTheirPodOrTheirSetOnlyIfTheSetSaysSo() {
        world.retention("Retain", "Delete");
        run();
        assertThat(requireNonNull(world.claims.get("data-db-2")).getMetadata().getOwnerReferences()).isNullOrEmpty();
        world.replicas(2);
        assertThat(world.turn()).containsExactly("own 2 [Pod]", "delete 2");
        world.replicas(3);
        world.end(2);
        assertThat(world.turn()).as("the old claim has to go first").isEmpty();
        world.collect();
        assertThat(world.lostClaims).containsExactly("data-db-2");
        assertThat(world.turn()).containsExactly("claim 2", "pod 2 db-1");

        world.retention("Delete", "Retain");
        world.settle();
        assertThat(world.turn()).containsExactly("own 0 [StatefulSet]", "own 1 [StatefulSet]", "own 2 [StatefulSet]");
        world.retention("Retain", "Retain");
        assertThat(world.turn()).containsExactly("own 0 []", "own 1 []", "own 2 []");
    }

    @Test
    void aClaimOfAnEarlierSetOfTheNameIsNotTakenOver() {
        world.retention("Delete", "Retain");
        run();
        assertThat(world.claims.values()).flatExtracting(claim -> claim.getMetadata().getOwnerReferences())
                .extracting(OwnerReference::getUid).containsOnly("set");
        world.pods.clear();
        world.with(old -> old.editMetadata().withUid("successor").endMetadata());
        assertThat(world.turn()).isEmpty();
        world.collect();
        assertThat(world.turn()).containsExactly("claim 0", "pod 0 db-1");
    }
}
