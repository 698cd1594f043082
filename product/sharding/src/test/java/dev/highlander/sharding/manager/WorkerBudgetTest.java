package dev.highlander.sharding.manager;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkerBudgetTest {
    private static final Map<String, String> LABELS = Map.of(ShardNames.CONFIG, "work");

    private final TestCluster cluster = TestCluster.start();
    private final ManualTime time = new ManualTime();
    private final WorkerBudget budget = new WorkerBudget(cluster.client(), time);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aWorkerThatStaysUnreadyDelaysTheNextEvictionOnlyForAWhile() {
        assertThat(maxUnavailableWith(3)).contains(1);
        for (int ready = 2; ready > 0; ready--) {
            assertThat(maxUnavailableWith(ready)).contains(3 - ready);
            time.advance(WorkerBudget.GRACE);
            assertThat(maxUnavailableWith(ready)).contains(4 - ready);
        }
        assertThat(maxUnavailableWith(3)).contains(1);
    }

    @Test
    void theBudgetIsRemovedWhileAnotherSelectsTheSamePods() {
        assertThat(maxUnavailableWith(3)).isPresent();
        var other = cluster.client()
                .resource(new PodDisruptionBudgetBuilder().withNewMetadata().withName("mine").endMetadata()
                        .withNewSpec().withNewMaxUnavailable(2).withNewSelector().withMatchLabels(LABELS).endSelector()
                        .endSpec().build());
        other.create();
        time.advance(WorkerBudget.RESYNC);
        assertThat(maxUnavailableWith(3)).isEmpty();
        other.delete();
        time.advance(WorkerBudget.RESYNC);
        assertThat(maxUnavailableWith(3)).isPresent();
    }

    private Optional<Integer> maxUnavailableWith(int readyOfThree) {
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withName("work").withNamespace("default").withUid("uid").build());
        budget.reconcile(config,
                new StatefulSetBuilder().withNewMetadata().endMetadata().withNewSpec().withReplicas(3).withNewSelector()
                        .withMatchLabels(LABELS).endSelector().withNewTemplate().withNewMetadata().withLabels(LABELS)
                        .endMetadata().endTemplate().endSpec().withNewStatus().withReadyReplicas(readyOfThree)
                        .endStatus().build());
        return Optional
                .ofNullable(cluster.client().policy().v1().podDisruptionBudget().withName("work-shard-workers").get())
                .map(found -> found.getSpec().getMaxUnavailable().getIntVal());
    }
}
