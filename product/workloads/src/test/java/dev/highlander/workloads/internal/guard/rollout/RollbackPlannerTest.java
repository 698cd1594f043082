package dev.highlander.workloads.internal.guard.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.internal.guard.rollout.RollbackPlanner.Observed;
import dev.highlander.workloads.internal.guard.rollout.RollbackPlanner.Step;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RollbackPlannerTest {
    private static final String AGENT = "initContainers: [{name: highlander-guard, env: [{name: GUARD_LEASE, value: guard.deployment.web}]}]";
    private static final Subject GUARDED = subject(AGENT, 2);
    private static final Subject ROLLED_BACK = subject("", 2);
    private static final Optional<Barrier> BARRIER = Optional
            .of(new Barrier(Barrier.of(GUARDED, new LabelSelector()), List.of()));
    private static final Pod GUARDED_POD = pod("web", AGENT);
    private static final Pod UNGUARDED_POD = pod("web", "");

    @Test
    void theBarrierStandsWhileASecondPodExistsOrCanCome() {
        assertThat(steps(ROLLED_BACK, 0, 1, UNGUARDED_POD, GUARDED_POD)).isEmpty();
        assertThat(steps(ROLLED_BACK, 0, 1, UNGUARDED_POD, UNGUARDED_POD)).isEmpty();
        assertThat(steps(ROLLED_BACK, 1, 1, UNGUARDED_POD)).isEmpty();
        assertThat(steps(ROLLED_BACK, 0, 2, UNGUARDED_POD)).isEmpty();
        assertThat(steps(subject("", 1), 0, 1, UNGUARDED_POD)).isEmpty();

        assertThat(steps(ROLLED_BACK, 0, 1, UNGUARDED_POD)).singleElement().isInstanceOfSatisfying(Step.Patch.class,
                step -> assertThat(step.patch()).hasToString("{\"spec\":{\"replicas\":0}}"));
    }

    @Test
    void anObjectWithTheLabelsOfAnotherGetsAWarningAndNoBarrier() {
        assertThat(RollbackPlanner
                .plan(GUARDED, new Observed(List.of(GUARDED_POD, pod("twin", "")), 0, 0, Optional.empty())).steps())
                .singleElement().isInstanceOf(Step.Warn.class);
    }

    private static List<Step> steps(Subject subject, int wantedGuarded, int wantedUnguarded, Pod... pods) {
        return RollbackPlanner.plan(subject, new Observed(List.of(pods), wantedGuarded, wantedUnguarded, BARRIER))
                .steps();
    }

    private static Subject subject(String pod, int observedGeneration) {
        return new Subject(
                parse("""
                        {metadata: {name: web, namespace: default, generation: 2, labels: {highlander.plexobject.io/injected: 'true'}},
                         spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {%s}}},
                         status: {observedGeneration: %s}}"""
                        .formatted(pod, observedGeneration), Deployment.class));
    }

    private static Pod pod(String owner, String spec) {
        return parse("""
                {metadata: {name: %1$s-1-a, ownerReferences: [{name: %1$s-1}],
                   labels: {app: web, pod-template-hash: '1', highlander.plexobject.io/injected: 'true'}},
                 spec: {%2$s}, status: {phase: Pending}}""".formatted(owner, spec), Pod.class);
    }

    private static <T> T parse(String yaml, Class<T> type) {
        return new KubernetesSerialization().unmarshal("---\n" + yaml, type);
    }
}
