package dev.highlander.controlplane.controllers.volume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.volume.ClaimPlan.Step;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClaimPlanTest {
    private final Map<String, PersistentVolume> volumes = new HashMap<>();
    private final Map<String, StorageClass> classes = new HashMap<>();
    private Optional<Node> place = Optional.empty();

    private Step decide(PersistentVolumeClaimBuilder claim) {
        return ClaimPlan.of(new ClaimPlan.View(claim.build(), volumes::get, volumes::values, classes.values(),
                place.orElse(null)));
    }

    private static PersistentVolumeClaimBuilder claim(String size) {
        return new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("shop").withName("data")
                .withUid("claim").endMetadata().withNewSpec().withAccessModes("ReadWriteOnce").withStorageClassName("")
                .withNewResources().addToRequests("storage", new Quantity(size)).endResources().endSpec();
    }

    private PersistentVolumeBuilder volume(String name, String size, String... modes) {
        return new PersistentVolumeBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec()
                .withAccessModes(modes.length == 0 ? List.of("ReadWriteOnce") : List.of(modes))
                .addToCapacity("storage", new Quantity(size)).endSpec();
    }

    private void there(PersistentVolumeBuilder volume) {
        PersistentVolume built = volume.build();
        volumes.put(built.getMetadata().getName(), built);
    }

    private void storageClass(String name, String provisioner, boolean waits, boolean usual) {
        classes.put(name, new StorageClassBuilder().withNewMetadata().withName(name)
                .addToAnnotations("storageclass.kubernetes.io/is-default-class", Boolean.toString(usual)).endMetadata()
                .withProvisioner(provisioner).withVolumeBindingMode(waits ? "WaitForFirstConsumer" : "Immediate")
                .build());
    }

    private static String bound(Step step) {
        return step instanceof Step.Bind(PersistentVolume volume) ? volume.getMetadata().getName() : step.toString();
    }

    @Test
    void theSmallestVolumeThatFitsIsTaken() {
        there(volume("small", "1Gi"));
        there(volume("large", "20Gi"));
        there(volume("middle", "10Gi"));
        there(volume("shared", "2Gi", "ReadWriteOnce", "ReadWriteMany"));
        there(volume("classy", "2Gi").editSpec().withStorageClassName("fast").endSpec());
        there(volume("taken", "2Gi").editSpec().withNewClaimRef().withNamespace("shop").withName("other").endClaimRef()
                .endSpec());
        assertThat(bound(decide(claim("2Gi")))).isEqualTo("middle");
        assertThat(bound(decide(claim("2Gi").editSpec().withAccessModes("ReadWriteMany").endSpec())))
                .isEqualTo("shared");
        assertThat(bound(decide(claim("2Gi").editSpec().withStorageClassName("fast").endSpec()))).isEqualTo("classy");
        assertThat(decide(claim("30Gi"))).isInstanceOfSatisfying(Step.Wait.class,
                wait -> assertThat(wait.reason()).isEqualTo("FailedBinding"));
    }

    @Test
    void aSelectorChoosesAmongLabels() {
        there(volume("plain", "1Gi"));
        there(volume("ssd", "5Gi").editMetadata().addToLabels("disk", "ssd").endMetadata());
        assertThat(bound(decide(claim("1Gi").editSpec().withNewSelector().addToMatchLabels("disk", "ssd").endSelector()
                .endSpec()))).isEqualTo("ssd");
    }

    @Test
    void aVolumeThatIsKeptForTheClaimGoesBeforeAllOthers() {
        there(volume("free", "1Gi"));
        there(volume("kept", "9Gi").editSpec().withNewClaimRef().withNamespace("shop").withName("data").endClaimRef()
                .endSpec());
        assertThat(bound(decide(claim("1Gi")))).isEqualTo("kept");
    }

    @Test
    void aVolumeThatIsAskedForByNameMustFit() {
        PersistentVolumeClaimBuilder asking = claim("2Gi").editSpec().withVolumeName("v").endSpec();
        assertThat(decide(asking)).isEqualTo(new Step.Keep());
        there(volume("v", "1Gi"));
        assertThat(decide(asking)).isEqualTo(new Step.Wait(true, "VolumeMismatch",
                "Cannot bind to requested volume \"v\": requested PV is too small"));
        there(volume("v", "2Gi"));
        assertThat(bound(decide(asking))).isEqualTo("v");
    }

    @Test
    void aClassThatWaitsIsServedWhereTheFirstPodWillRun() {
        storageClass("local", "kubernetes.io/no-provisioner", true, false);
        for (String node : List.of("a", "b")) {
            there(volume("on-" + node, "1Gi").editSpec().withStorageClassName("local").withNewNodeAffinity()
                    .withNewRequired().withNodeSelectorTerms(new NodeSelectorTermBuilder().withMatchExpressions(
                            new NodeSelectorRequirement("kubernetes.io/hostname", "In", List.of(node))).build())
                    .endRequired().endNodeAffinity().endSpec());
        }
        PersistentVolumeClaimBuilder waiting = claim("1Gi").editSpec().withStorageClassName("local").endSpec();
        assertThat(decide(waiting)).isInstanceOfSatisfying(Step.Wait.class,
                wait -> assertThat(wait.reason()).isEqualTo("WaitForFirstConsumer"));
        place = Optional.of(new NodeBuilder().withNewMetadata().withName("b").addToLabels("kubernetes.io/hostname", "b")
                .endMetadata().build());
        assertThat(bound(decide(waiting))).isEqualTo("on-b");
    }

    @Test
    void volumesAreMadeByTheClassAndClaimsWithoutOneGetTheDefault() {
        assertThat(decide(claim("1Gi").editSpec().withStorageClassName("none").endSpec())).isEqualTo(new Step.Wait(true,
                "ProvisioningFailed", "storageclass.storage.k8s.io \"none\" not found"));
        storageClass("usual", "x.io/disk", false, true);
        assertThat(decide(claim("1Gi").editSpec().withStorageClassName(null).endSpec()))
                .isEqualTo(new Step.Classify("usual"));
        assertThat(decide(claim("1Gi").editSpec().withStorageClassName("usual").endSpec()))
                .isInstanceOf(Step.Provision.class);
    }

    @Test
    void aClaimWhoseVolumeIsGoneHasLostItsData() {
        PersistentVolumeClaimBuilder once = claim("1Gi").editMetadata()
                .addToAnnotations("pv.kubernetes.io/bind-completed", "yes").endMetadata();
        assertThat(decide(once)).isInstanceOf(Step.Lose.class);
        PersistentVolumeClaimBuilder named = once.editSpec().withVolumeName("v").endSpec();
        assertThat(decide(named)).isInstanceOf(Step.Lose.class);
        there(volume("v", "1Gi").editSpec().withNewClaimRef().withNamespace("shop").withName("data").withUid("claim")
                .endClaimRef().endSpec());
        assertThat(bound(decide(named))).isEqualTo("v");
        there(volume("v", "1Gi").editSpec().withNewClaimRef().withNamespace("shop").withName("data").withUid("elder")
                .endClaimRef().endSpec());
        assertThat(decide(named)).isInstanceOfSatisfying(Step.Lose.class,
                lost -> assertThat(lost.reason()).isEqualTo("ClaimMisbound"));
    }
}
