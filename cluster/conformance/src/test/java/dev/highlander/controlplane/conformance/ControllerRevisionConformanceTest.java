package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionList;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' ControllerRevision conformance test. */
@Tag("conformance")
@DisplayName("ControllerRevision")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class ControllerRevisionConformanceTest {
    private final SimulatedCluster cluster;

    ControllerRevisionConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    @DisplayName("should manage the lifecycle of a ControllerRevision")
    void livesAlong() {
        TestNamespace here = TestNamespace.in(cluster, "controllerrevisions");
        here.create(DaemonSetConformanceTest.set().build());
        var revisions = here.client().apps().controllerRevisions().inNamespace(here.name());
        eventually(() -> assertThat(here.pods("agent")).hasSize(3).allMatch(TestNamespace::serves));
        ControllerRevision first = only(revisions);
        assertThat(first.getRevision()).isEqualTo(1);
        assertThat(revisions.withName(name(first)).patch(PatchContext.of(PatchType.STRATEGIC_MERGE),
                "{\"metadata\":{\"labels\":{\"test\":\"patched\"}}}").getMetadata().getLabels())
                .containsEntry("test", "patched");

        // Other clients may also create and update revisions.
        ControllerRevision second = revisions.resource(new ControllerRevisionBuilder(first).withNewMetadata()
                .withName("agent-byhand").withLabels(first.getMetadata().getLabels())
                .addToLabels("controller-revision-hash", "byhand")
                .withOwnerReferences(first.getMetadata().getOwnerReferences()).endMetadata()
                .withRevision(2L).build()).create();
        assertThat(revisions.list().getItems()).hasSize(2);
        revisions.withName(name(first)).delete();
        eventually(() -> assertThat(name(only(revisions))).isEqualTo(name(second)));
        edited(revisions.withName(name(second)), found -> new ControllerRevisionBuilder(found).editMetadata()
                .addToLabels("test", "updated").endMetadata().build());

        here.client().apps().daemonSets().inNamespace(here.name()).withName("agent").patch(
                PatchContext.of(PatchType.STRATEGIC_MERGE),
                "{\"spec\":{\"template\":{\"spec\":{\"terminationGracePeriodSeconds\":2}}}}");
        eventually(() -> assertThat(revisions.list().getItems()).hasSize(2));
        revisions.withLabel("test", "updated").delete();
        eventually(() -> assertThat(only(revisions).getRevision()).isEqualTo(3));
    }

    private static ControllerRevision only(
            NonNamespaceOperation<ControllerRevision, ControllerRevisionList, Resource<ControllerRevision>> revisions) {
        List<ControllerRevision> all = revisions.list().getItems();
        assertThat(all).hasSize(1);
        return all.getFirst();
    }

    private static String name(ControllerRevision revision) {
        return revision.getMetadata().getName();
    }
}
