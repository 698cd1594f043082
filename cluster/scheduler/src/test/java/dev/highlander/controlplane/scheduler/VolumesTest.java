package dev.highlander.controlplane.scheduler;

import static dev.highlander.controlplane.scheduler.World.cpu;
import static dev.highlander.controlplane.scheduler.World.zone;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.scheduler.Planner.Verdict;
import dev.highlander.controlplane.scheduler.model.ClaimFacts;
import dev.highlander.controlplane.scheduler.model.Storage;
import dev.highlander.controlplane.scheduler.model.VolumeFacts;
import dev.highlander.controlplane.scheduler.model.VolumePlan;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TopologySelectorTermBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Scheduling and volume binding for pods with claims. */
class VolumesTest {
    private static final String NOT_HELPFUL = " preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.";
    private final World world = new World().node("a", zone("z1")).node("b", zone("z2"));

    @Test
    void reportsClaimProblemOnceForAllNodes() {
        world.seen(storageClass("now", "x.io/p", "Immediate")).seen(claim("unbound", "now").build())
                .seen(claim("going", "now").editMetadata().withDeletionTimestamp("2026-01-01T00:00:00Z").endMetadata()
                        .build())
                .seen(claim("lost", "now").editSpec().withVolumeName("v").endSpec().withNewStatus().withPhase("Lost")
                        .endStatus().build());
        for (String claim : List.of("missing", "unbound", "going", "lost")) {
            world.pod(claim, uses(claim));
        }

        assertThat(world.settle()).isEqualTo(Map.of("missing",
                "0/2 nodes are available: persistentvolumeclaim \"missing\" not found." + NOT_HELPFUL, "unbound",
                "0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims." + NOT_HELPFUL, "going",
                "0/2 nodes are available: persistentvolumeclaim \"going\" is being deleted." + NOT_HELPFUL, "lost",
                "0/2 nodes are available: persistentvolumeclaim \"lost\" bound to non-existent persistentvolume \"v\"."
                        + NOT_HELPFUL));

        // Creating or binding a claim requeues the pods that use it.
        world.time.advance(Duration.ofSeconds(1));
        world.seen(volume("v", "now", 1, null)).seen(bound("unbound", "v")).seen(bound("missing", "v"));
        assertThat(world.settle()).extractingByKeys("unbound", "missing").isSubsetOf("a", "b");
    }

    @Test
    void aPodGoesWhereItsVolumesAre() {
        world.seen(volume("local", "", 1, "b")).seen(bound("data", "local")).seen(bound("orphan", "nothing"))
                .seen(new PersistentVolumeBuilder(volume("zonal", "", 1, null)).editMetadata()
                        .addToLabels("topology.kubernetes.io/zone", "z1__z3").endMetadata().build())
                .seen(bound("disk", "zonal"));
        world.pod("data", uses("data")).pod("disk", uses("disk")).pod("orphan", uses("orphan"))
                .pod("both", uses("data").andThen(uses("disk")));

        assertThat(world.settle()).containsEntry("data", "b").containsEntry("disk", "a")
                .hasEntrySatisfying("orphan", message -> assertThat(message).startsWith("0/2 nodes are available:"
                        + " 2 node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)."))
                .hasEntrySatisfying("both", message -> assertThat(message).startsWith("0/2 nodes are available:"
                        + " 1 node(s) had no available volume zone, 1 node(s) had volume node affinity conflict."));
    }

    @Test
    void aClaimThatWaitsGetsTheSmallestVolumeThatDoesWhereItsPodFits() {
        world.seen(storageClass("local", "kubernetes.io/no-provisioner", "WaitForFirstConsumer"))
                .seen(volume("huge", "local", 100, "b")).seen(volume("right", "local", 10, "b"))
                .seen(volume("small", "local", 1, "b")).seen(volume("elsewhere", "local", 10, "a"))
                .seen(volume("other", "fast", 10, "b")).standing("full", "a", cpu("4"));
        world.seen(claim("data", "local").build()).seen(claim("more", "local").build())
                .seen(claim("most", "local").build());
        world.pod("p", uses("data").andThen(cpu("1")));

        Verdict verdict = world.verdicts().getFirst();
        assertThat(verdict.choice())
                .isEqualTo(new ScheduleResult.Node("b", new VolumePlan(Map.of("ns/data", "right"), List.of())));
        // A chosen volume is reserved before the API server shows the binding.
        world.pod("q", uses("more").andThen(cpu("1"))).pod("r", uses("most").andThen(cpu("1")));
        List<Verdict> others = world.verdicts();
        assertThat(others.getFirst().choice())
                .isEqualTo(new ScheduleResult.Node("b", new VolumePlan(Map.of("ns/more", "huge"), List.of())));
        assertThat(World.nowhere(others.getLast()).message()).startsWith("0/2 nodes are available: 1 Insufficient cpu,"
                + " 1 node(s) didn't find available persistent volumes to bind.");

        // Nothing is bound before the binder is done.
        assertThat(world.verdicts()).isEmpty();
        world.seen(bound("data", "right"));
        assertThat(world.verdicts()).filteredOn(done -> done.attempt().pod().name().name().equals("p"))
                .singleElement()
                .satisfies(done -> assertThat(done.choice()).isEqualTo(new ScheduleResult.Node("b", VolumePlan.NONE)));
    }

    @Test
    void aVolumeIsOfferedOnlyWhileItIsAvailable() {
        Storage storage = new Storage();
        ClaimFacts claim = ClaimFacts.of(claim("data", "local").build());
        PersistentVolume volume = volume("v", "local", 10, null);
        storage.put(VolumeFacts.of(volume));
        assertThat(storage.suiting(claim)).hasSize(1);

        storage.put(VolumeFacts.of(volume.edit().editStatus().withPhase("Released").endStatus().build()));
        assertThat(storage.suiting(claim)).isEmpty();
        storage.put(VolumeFacts.of(volume));
        assertThat(storage.suiting(claim)).hasSize(1);
        storage.removeVolume("v");
        assertThat(storage.suiting(claim)).isEmpty();
    }

    @Test
    void forAClaimWithoutAVolumeOneIsMadeOnTheNodeAndPodsThatShareItFollow() {
        world.seen(new StorageClassBuilder(storageClass("made", "x.io/p", "WaitForFirstConsumer"))
                .withAllowedTopologies(new TopologySelectorTermBuilder()
                        .addNewMatchLabelExpression().withKey("topology.kubernetes.io/zone").withValues("z2")
                        .endMatchLabelExpression().build())
                .build()).seen(claim("data", "made").build());
        world.pod("p", uses("data")).pod("q", uses("data"));

        assertThat(world.verdicts()).hasSize(2).allSatisfy(verdict -> assertThat(verdict.choice())
                .isEqualTo(new ScheduleResult.Node("b", new VolumePlan(Map.of(), List.of("ns/data")))));
    }

    @Test
    void reschedulesPodWhenProvisioningFails() {
        world.seen(storageClass("made", "x.io/p", "WaitForFirstConsumer")).seen(claim("data", "made").build());
        world.pod("p", uses("data"));
        String node = ((ScheduleResult.Node) world.verdicts().getFirst().choice()).node();
        world.seen(claim("data", "made").editMetadata()
                .addToAnnotations("volume.kubernetes.io/selected-node", node).endMetadata().build());
        assertThat(world.verdicts()).isEmpty();

        world.seen(claim("data", "made").build());
        assertThat(world.settle()).containsEntry("p", "running PreBind plugin \"VolumeBinding\": binding volumes:"
                + " provisioning failed for PVC \"ns/data\"");
        world.time.advance(Duration.ofSeconds(1));
        assertThat(world.verdicts()).singleElement()
                .satisfies(verdict -> assertThat(verdict.choice()).isInstanceOf(ScheduleResult.Node.class));

        // The wait times out.
        world.time.advance(Duration.ofMinutes(10));
        assertThat(world.settle()).hasEntrySatisfying("p",
                message -> assertThat(message).endsWith("timed out waiting for the condition"));
    }

    @Test
    void aClaimForOnePodIsUsedByOneAtATime() {
        world.seen(volume("v", "", 1, null)).seen(new PersistentVolumeClaimBuilder(bound("one", "v")).editSpec()
                .withAccessModes("ReadWriteOncePod").endSpec().build());
        world.standing("user", "a", uses("one")).pod("p", uses("one"));

        assertThat(world.settle().get("p")).startsWith("0/2 nodes are available: 2 node(s) unavailable due to"
                + " PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod.");
        world.planner.gone("uid-user", world.time.nanos());
        world.time.advance(Duration.ofSeconds(1));
        assertThat(world.settle()).containsKey("p").doesNotContainValue("").allSatisfy(
                (_, node) -> assertThat(node).isIn("a", "b"));
    }

    private static Consumer<PodBuilder> uses(String claim) {
        return pod -> pod.editSpec().addNewVolume().withName(claim).withNewPersistentVolumeClaim(claim, false)
                .endVolume().endSpec();
    }

    private static PersistentVolumeClaimBuilder claim(String name, String storageClass) {
        return new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("ns").withName(name)
                .withUid("uid-" + name).endMetadata().withNewSpec().withStorageClassName(storageClass)
                .withAccessModes("ReadWriteOnce").withNewResources()
                .addToRequests("storage", new Quantity("5Gi")).endResources().endSpec();
    }

    private static PersistentVolumeClaim bound(String name, String volume) {
        return claim(name, "").editMetadata().addToAnnotations("pv.kubernetes.io/bind-completed", "yes").endMetadata()
                .editSpec().withVolumeName(volume).endSpec().withNewStatus().withPhase("Bound").endStatus().build();
    }

    private static PersistentVolume volume(String name, String storageClass, int gibibytes,
            @Nullable String node) {
        PersistentVolumeBuilder volume = new PersistentVolumeBuilder().withNewMetadata().withName(name).endMetadata()
                .withNewSpec().withStorageClassName(storageClass).withAccessModes("ReadWriteOnce")
                .addToCapacity("storage", new Quantity(gibibytes + "Gi")).endSpec().withNewStatus()
                .withPhase("Available").endStatus();
        if (node != null) {
            volume.editSpec().withNewNodeAffinity().withNewRequired().addNewNodeSelectorTerm().addNewMatchExpression()
                    .withKey("kubernetes.io/hostname").withOperator("In").withValues(node).endMatchExpression()
                    .endNodeSelectorTerm().endRequired().endNodeAffinity().endSpec();
        }
        return volume.build();
    }

    private static StorageClass storageClass(String name, String provisioner, String mode) {
        return new StorageClassBuilder().withNewMetadata().withName(name).endMetadata().withProvisioner(provisioner)
                .withVolumeBindingMode(mode).build();
    }
}
