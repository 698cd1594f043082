package dev.highlander.controlplane.controllers.deployment;

import static dev.highlander.controlplane.controllers.deployment.Samples.deployment;
import static dev.highlander.controlplane.controllers.deployment.Samples.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Single steps of roll-outs, by example. */
class StepsTest {
    @Test
    void theSurgeIsRoundedUpAndTheUnavailablePartDown() {
        assertThat(Limits.of(deployment(5, "a", "25%", "25%"))).isEqualTo(new Limits(5, 2, 1, true));
        assertThat(Limits.of(deployment(10, "a", 3, "25%"))).isEqualTo(new Limits(10, 3, 2, true));
    }

    @Test
    void onePodMayBeUnavailableWhenNothingElseIsAllowed() {
        assertThat(Limits.of(deployment(3, "a", 0, "25%"))).isEqualTo(new Limits(3, 0, 1, true));
    }

    @Test
    void withoutPodsNoneCanBeUnavailable() {
        assertThat(Limits.of(deployment(0, "a", 1, 1)).leastAvailable()).isZero();
    }

    @Test
    void newPodsComeAsFarAsThereIsRoom() {
        assertThat(step(new Limits(5, 2, 1, true), set("new", "b", 0, 0, 7), set("old", "a", 5, 5, 7)))
                .isEqualTo(Map.of("new", 2));
    }

    @Test
    void newPodsWaitUntilOldOnesAreReallyGone() {
        ReplicaSet slow = new ReplicaSetBuilder(set("old", "a", 4, 4, 7)).editStatus().withReplicas(5).endStatus()
                .build();

        assertThat(step(new Limits(5, 2, 1, true), set("new", "b", 2, 2, 7), slow)).doesNotContainKey("new");
    }

    @Test
    void anOldPodGoesOnlyWhenEnoughAreAvailable() {
        Limits limits = new Limits(5, 2, 1, true);

        assertThat(step(limits, set("new", "b", 2, 0, 7), set("old", "a", 5, 5, 7))).isEqualTo(Map.of("old", 4));
        assertThat(step(limits, set("new", "b", 3, 0, 7), set("old", "a", 4, 4, 7))).isEmpty();
        assertThat(step(limits, set("new", "b", 3, 2, 7), set("old", "a", 4, 4, 7))).isEqualTo(Map.of("old", 2));
    }

    @Test
    void oldPodsThatDoNotWorkGoFirst() {
        assertThat(step(new Limits(5, 2, 1, true), set("new", "b", 1, 0, 7), set("bad", "a", 2, 0, 7),
                set("good", "c", 4, 4, 7))).isEqualTo(Map.of("bad", 0));
    }

    /** Figures of Kubernetes' own conformance test. */
    @Test
    void aRolloutThatIsScaledKeepsItsProportions() {
        assertThat(scaled(new Limits(30, 3, 2, true), set("new", "b", 5, 0, 13), set("old", "a", 8, 8, 13)))
                .isEqualTo(Map.of("old", 20, "new", 13));
    }

    @Test
    void scalingDownTakesPodsThatNobodyMissesBeforeItTakesAvailableOnes() {
        assertThat(scaled(new Limits(3, 1, 0, true), set("new", "b", 6, 0, 13), set("old", "a", 7, 7, 13)))
                .isEqualTo(Map.of("old", 3, "new", 1));
    }

    @Test
    void allGoWhenTheDeploymentIsScaledToNothing() {
        assertThat(scaled(new Limits(0, 1, 0, true), set("new", "b", 6, 0, 13), set("old", "a", 7, 7, 13)))
                .isEqualTo(Map.of("old", 0, "new", 0));
    }

    @Test
    void theHashDependsOnTheTemplateAlone() {
        Deployment deployment = deployment(1, "a", 1, 1);
        String hash = Templates.hash(deployment.getSpec().getTemplate(), null);

        // The hash must be stable across releases, because a restarted controller looks for the same name.
        assertThat(hash).isEqualTo("79cjxg76kg").isEqualTo(Templates.hash(Samples.template("a"), 0));
        assertThat(Templates.hash(Samples.template("a"), 1)).isNotEqualTo(hash);
        assertThat(Templates.hash(Samples.template("b"), null)).isNotEqualTo(hash);
    }

    @Test
    void aTemplateThatComesBackGetsANewRevisionAndRemembersItsOldOnes() {
        Map<String, String> first = Revisions.current(deployment(1, "a", 1, 1), Map.of(), 1);
        Map<String, String> third = Revisions.current(deployment(1, "a", 1, 1), first, 3);

        assertThat(third).containsEntry(Revisions.REVISION, "3").containsEntry(Revisions.EARLIER, "1");
        assertThat(Revisions.current(deployment(1, "a", 1, 1), third, 7)).containsEntry(Revisions.EARLIER, "1,3");
        assertThat(Revisions.current(deployment(1, "a", 1, 1), third, 2)).isEqualTo(third);
    }

    @Test
    void replicaSetsCopyUserAnnotationsOfDeployment() {
        Deployment deployment = new DeploymentBuilder(deployment(1, "a", 1, 1)).editMetadata()
                .addToAnnotations("kubernetes.io/change-cause", "a better one")
                .addToAnnotations("kubectl.kubernetes.io/last-applied-configuration", "{}").endMetadata().build();

        assertThat(Revisions.current(deployment, Map.of(), 1)).containsOnly(
                Map.entry("kubernetes.io/change-cause", "a better one"), Map.entry(Revisions.REVISION, "1"));
    }

    private static Map<String, Integer> step(Limits limits, ReplicaSet current, ReplicaSet... old) {
        return RollingUpdate.sizes(limits, new DeploymentReplicaSets(current, List.of(old)), current);
    }

    private static Map<String, Integer> scaled(Limits limits, ReplicaSet current, ReplicaSet... old) {
        return Scaling.sizes(limits, new DeploymentReplicaSets(current, List.of(old)), 0, _ -> true);
    }
}
