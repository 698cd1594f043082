package dev.highlander.sharding.manager;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.select.LabelQuery;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardNames;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The PodDisruptionBudget of a config's workers, which lets node drains evict one worker at a time. Three rules keep it from blocking a drain
 * for good: an unready pod may always be evicted; workers that stay unready stop counting against the budget; and it yields to any other budget
 * for these pods, because the API server evicts no pod that has two. Not thread-safe.
 */
final class WorkerBudget {
    private static final Logger log = LoggerFactory.getLogger(WorkerBudget.class);
    /** How long an unready worker delays the next eviction. */
    static final Duration GRACE = Duration.ofMinutes(2);
    static final Duration RESYNC = Duration.ofSeconds(30);

    private final KubernetesClient client;
    private final TimeSource time;
    /** How many unready workers no longer count. */
    private int excused;
    /** When all unready workers were last excused. */
    private long openAt;
    private int applied;
    private long appliedAt;
    private boolean failing;

    WorkerBudget(KubernetesClient client, TimeSource time) {
        this.client = client;
        this.time = time;
        this.openAt = time.nanos();
    }

    /** Creates, updates or deletes the budget. A failure is logged and retried later, because the workers run without it too. */
    void reconcile(ShardConfig config, StatefulSet workers) {
        int ready = workers.getStatus() == null
                ? 0
                : Objects.requireNonNullElse(workers.getStatus().getReadyReplicas(), 0);
        int unready = Math.max(0, workers.getSpec().getReplicas() - ready);
        if (unready <= excused || time.since(openAt).compareTo(GRACE) >= 0) {
            excused = unready;
            openAt = time.nanos();
        }
        if (applied == excused + 1 && time.since(appliedAt).compareTo(RESYNC) < 0) {
            return;
        }
        applied = excused + 1;
        appliedAt = time.nanos();
        try {
            apply(config, budget(config, workers, applied), workers.getSpec().getTemplate().getMetadata().getLabels());
            failing = false;
        } catch (KubernetesClientException e) {
            if (!failing) {
                log.warn(
                        "config={} cannot write the workers' PodDisruptionBudget; deploy/shards/manager.yaml has the rights error=\"{}\"",
                        NamespacedName.of(config), e.getMessage());
            }
            failing = true;
        }
    }

    private void apply(ShardConfig config, PodDisruptionBudget wanted, Map<String, String> podLabels) {
        PodDisruptionBudget present = null;
        boolean covered = false;
        for (PodDisruptionBudget budget : client.policy().v1().podDisruptionBudget()
                .inNamespace(config.getMetadata().getNamespace()).list().getItems()) {
            if (budget.getMetadata().getName().equals(wanted.getMetadata().getName())
                    && WorkerAccount.isOf(config, budget)) {
                present = budget;
            } else if (budget.getSpec() != null && budget.getSpec().getSelector() != null) {
                covered |= LabelQuery.of(budget.getSpec().getSelector()).matches(podLabels);
            }
        }
        if (present == null) {
            if (!covered) {
                client.resource(wanted).create();
            }
        } else if (covered) {
            client.resource(present).delete();
        } else if (!wanted.getSpec().equals(present.getSpec()) || !present.hasOwnerReferenceFor(config)) {
            wanted.getMetadata().setResourceVersion(present.getMetadata().getResourceVersion());
            client.resource(wanted).update();
        }
    }

    private static PodDisruptionBudget budget(ShardConfig config, StatefulSet workers, int maxUnavailable) {
        String name = config.getMetadata().getName();
        return new PodDisruptionBudgetBuilder().withNewMetadata().withName(name + "-shard-workers")
                .withNamespace(config.getMetadata().getNamespace())
                .withLabels(Map.of(ShardNames.CONFIG, name))
                .withOwnerReferences(workers.getMetadata().getOwnerReferences()).endMetadata()
                .withNewSpec().withSelector(workers.getSpec().getSelector())
                .withMaxUnavailable(new IntOrString(maxUnavailable))
                .withUnhealthyPodEvictionPolicy("AlwaysAllow").endSpec().build();
    }
}
