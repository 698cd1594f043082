package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.highlander.ownership.Ownership;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.StaleEpochException;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each of the leader's conditional writes meets a competing one. */
class ApiWriterTest {

    private static final long EPOCH = 5;

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private static TestCluster cluster;

    private final KubernetesClient other = cluster.client();
    private final String name = "object-" + UUID.randomUUID();
    /** Each runs once, when a write has been decided and not sent yet. */
    private final Queue<Runnable> beforeNextWrite = new ArrayDeque<>();
    private final ApiWriter api = new ApiWriter(cluster.client(), new Authority() {
        @Override
        public long epoch() {
            return EPOCH;
        }

        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            if (!beforeNextWrite.isEmpty()) {
                beforeNextWrite.remove().run();
            }
            return action.run();
        }
    }, WorkloadSettings.of(new RenderIdentity("c", "test", "default"), "default", true));

    /** Not in the field's initializer, because PIT runs a class many times in one JVM. */
    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.start();
        WorkloadCrds.install(cluster);
        cluster.client()
                .resource(new ServiceAccountBuilder().withNewMetadata().withName("default").endMetadata().build())
                .create();
    }

    static List<Named<BiConsumer<ApiWriter, Pod>>> podWrites() {
        return List.of(Named.of("annotate", (api, pod) -> api.annotate(pod, "written", "true")),
                Named.of("patchStatus",
                        (api, pod) -> api.patchStatus(pod,
                                JsonNodeFactory.instance.objectNode().put("message", "written"))),
                Named.of("delete", ApiWriter::delete), Named.of("deleteWithPods", ApiWriter::deleteWithPods),
                Named.of("forceDelete", ApiWriter::forceDelete));
    }

    @ParameterizedTest
    @MethodSource("podWrites")
    void aWriteConflictsWithAnyChangeSinceItsDecision(BiConsumer<ApiWriter, Pod> write) {
        Pod decided = createPod(EPOCH);
        Pod changed = touch(decided);

        assertConflict(() -> write.accept(api, decided));
        assertThat(other.resource(decided).get()).isEqualTo(changed);

        write.accept(api, changed);
        assertThat(other.resource(decided).get()).isNotEqualTo(changed);
    }

    @ParameterizedTest
    @MethodSource("podWrites")
    void anObjectOfANewerLeaderIsNotWritten(BiConsumer<ApiWriter, Pod> write) {
        Pod pod = createPod(EPOCH + 1);

        assertThatThrownBy(() -> write.accept(api, pod)).isInstanceOf(StaleEpochException.class);
        assertThat(other.resource(pod).get()).isEqualTo(pod);
    }

    @ParameterizedTest
    @MethodSource("podWrites")
    void nothingIsSentWithoutAnOwnershipThatOutlastsIt(BiConsumer<ApiWriter, Pod> write) {
        Pod pod = createPod(EPOCH);
        beforeNextWrite.add(() -> {
            throw new IllegalStateException("the lease ends too soon");
        });

        assertThatThrownBy(() -> write.accept(api, pod)).hasMessage("the lease ends too soon");
        assertThat(other.resource(pod).get()).isEqualTo(pod);
    }

    @Test
    void aPatchTakesOverThePodOfAnEarlierLeaderButGivesNoEpochToOneWithout() {
        Pod earlier = api.patchPod(createPod(EPOCH - 1), JsonNodeFactory.instance.objectNode());
        assertThat(new MarkedObject(earlier).epoch()).isEqualTo(EPOCH);

        api.forceDelete(earlier);
        assertThat(new MarkedObject(api.patchPod(createPod(0), JsonNodeFactory.instance.objectNode())).epoch())
                .isZero();
    }

    @Test
    void aPodWithoutAGracePeriodStaysUntilItsNodeHasStoppedIt() {
        Pod pod = other.resource(pod(EPOCH).editSpec().withTerminationGracePeriodSeconds(0L).endSpec().build())
                .create();

        api.delete(pod);

        assertThat(other.resource(pod).require().isMarkedForDeletion()).isTrue();
    }

    @Test
    void anOwnerStaysUntilItsPodsAreGone() {
        ReplicaSet set = createReplicaSet();

        assertThat(api.deleteWithPods(set)).isPresent();

        assertThat(other.resource(set).require().getFinalizers()).containsExactly("foregroundDeletion");
    }

    @Test
    void theRemovalOfALostPodIgnoresAChangeButSparesASuccessorOfItsName() {
        Pod lost = createPod(EPOCH);
        api.dryRunForceDelete(lost);
        assertThat(touch(lost).isMarkedForDeletion()).isFalse();
        api.forceDeleteGuarded(lost);
        Pod successor = createPod(EPOCH);

        assertConflict(() -> api.forceDeleteGuarded(lost));
        assertThat(other.resource(lost).get()).isEqualTo(successor);
    }

    @Test
    void aDetachSparesALaterAttachmentOfItsName() {
        String first = attach().getMetadata().getUid();
        api.deleteAttachment(name, first);
        VolumeAttachment later = attach();

        assertConflict(() -> api.deleteAttachment(name, first));
        assertThat(other.resource(later).get()).isEqualTo(later);
    }

    @Test
    void onlyTheMovedVolumeLeavesANodeWhoseListShifts() {
        other.resource(new NodeBuilder().withNewMetadata().withName(name).endMetadata().withNewStatus()
                .withVolumesInUse("unmounted", "moved", "in-use").endStatus().build()).create();
        beforeNextWrite.add(() -> other.nodes().withName(name)
                .editStatus(node -> node.edit().editStatus().removeFromVolumesInUse("unmounted").endStatus().build()));

        api.removeVolumeInUse(name, "moved");
        api.removeVolumeInUse(name, "moved");

        assertThat(other.nodes().withName(name).require().getStatus().getVolumesInUse()).containsExactly("in-use");
    }

    @Test
    void aRecordIsNotWrittenOverAnotherWritersVersion() {
        api.compareAndSwap(record());
        assertConflict(() -> api.compareAndSwap(record()));

        WorkloadRecord decided = other.resource(record()).require();
        WorkloadRecord changed = touch(decided);
        assertConflict(() -> api.compareAndSwap(decided));
        assertConflict(() -> api.replace(decided, record()));

        assertThat(new MarkedObject(api.replace(changed, record())).epoch()).isEqualTo(EPOCH);
    }

    @Test
    void anUpdateConflictsWithAnyChangeSinceItsDecision() {
        ReplicaSet decided = createReplicaSet();
        ReplicaSet changed = touch(decided);

        assertConflict(() -> applyThreeReplicas(decided));

        applyThreeReplicas(changed);
        assertThat(other.resource(decided).require().getSpec().getReplicas()).isEqualTo(3);
    }

    @Test
    void noRecordOrOwnerOfANewerLeaderIsWritten() {
        Map<String, String> newer = Map.of(Marks.EPOCH, Long.toString(EPOCH + 1));
        WorkloadRecord record = record();
        record.getMetadata().setAnnotations(newer);
        ReplicaSet set = createReplicaSet();
        set.getMetadata().setAnnotations(newer);

        assertThatThrownBy(() -> api.replace(record, record())).isInstanceOf(StaleEpochException.class);
        assertThatThrownBy(() -> applyThreeReplicas(set)).isInstanceOf(StaleEpochException.class);
        assertThatThrownBy(() -> api.scale(set, 0, "test")).isInstanceOf(StaleEpochException.class);
    }

    @Test
    void aUsersObjectIsScaledOnlyWhileItsSpecIsUnchanged() {
        ReplicaSet decided = createReplicaSet();
        ReplicaSet changed = other.resource(decided.edit().editSpec().withReplicas(2).endSpec().build()).update();

        assertThatThrownBy(() -> api.scale(decided, 0, "test")).isInstanceOf(KubernetesClientException.class);
        assertConflict(() -> api.stopReplicaSet("default", name, decided.getMetadata().getResourceVersion()));
        assertThat(other.resource(decided).require().getSpec().getReplicas()).isEqualTo(2);

        touch(changed);
        api.scale(changed, 3, "test");
        assertThat(other.resource(decided).require().getSpec().getReplicas()).isEqualTo(3);
    }

    private Pod createPod(long epoch) {
        return other.resource(pod(epoch).build()).create();
    }

    private PodBuilder pod(long epoch) {
        return new PodBuilder().withNewMetadata().withName(name)
                .withAnnotations(epoch == 0 ? Map.of() : Map.of(Marks.EPOCH, Long.toString(epoch))).endMetadata()
                .withNewSpec().withNodeName("node").addNewContainer().withName("main").withImage("app").endContainer()
                .endSpec();
    }

    private ReplicaSet createReplicaSet() {
        return other.resource(new ReplicaSetBuilder().withNewMetadata().withName(name).endMetadata()
                .withNewSpec().withReplicas(1).withNewSelector().addToMatchLabels("app", "a").endSelector()
                .withNewTemplate().withNewMetadata().addToLabels("app", "a").endMetadata().withNewSpec()
                .addNewContainer().withName("main").withImage("app").endContainer().endSpec().endTemplate().endSpec()
                .build()).create();
    }

    private void applyThreeReplicas(ReplicaSet set) {
        ReplicaSet desired = new ReplicaSetBuilder().withNewMetadata().withNamespace("default").withName(name)
                .endMetadata()
                .withNewSpecLike(set.getSpec()).withReplicas(3).endSpec().build();
        api.apply(set, desired, "fingerprint", Optional.empty());
    }

    private VolumeAttachment attach() {
        return other.resource(new VolumeAttachmentBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec()
                .withAttacher("driver").withNodeName("node").withNewSource().withPersistentVolumeName("disk")
                .endSource()
                .endSpec().build()).create();
    }

    private WorkloadRecord record() {
        WorkloadRecord record = new WorkloadRecord();
        record.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(name).build());
        return record;
    }

    private <T extends HasMetadata> T touch(T object) {
        return other.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\": {\"labels\": {\"changed\": \"true\"}}}");
    }

    private static void assertConflict(ThrowingCallable write) {
        assertThatThrownBy(write).isInstanceOfSatisfying(KubernetesClientException.class,
                failure -> assertThat(failure.getCode()).isEqualTo(409));
    }
}
