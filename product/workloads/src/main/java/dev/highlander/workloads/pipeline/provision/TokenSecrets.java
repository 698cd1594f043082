package dev.highlander.workloads.pipeline.provision;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Recreates an agent's token Secret when the key that may have signed it is withdrawn, as Kubernetes never reissues such a token. The controller reads
 * no Secret, so the record that owns it names the keys that were valid when it was created. One for each term.
 */
final class TokenSecrets {
    private static final String SIGNING_KEYS = "guard.highlander.plexobject.io/signing-keys";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final LeaderApi leader;
    private final SigningKeys keys;
    /** The keys for which each workload has been dealt with; the cache may not show that yet. */
    private final Map<WorkloadKey, List<String>> checked;

    TokenSecrets(LeaderApi leader, TimeSource time) {
        this.leader = leader;
        this.keys = new SigningKeys(new ClientApi(leader.reader().client(), TIMEOUT), time);
        this.checked = leader.memory().newMap();
    }

    /** Writes the current keys on a record that is yet to be stored. */
    WorkloadRecord withCurrentKeys(WorkloadRecord owner) {
        PodTemplates.annotate(owner.getMetadata(), SIGNING_KEYS, String.join(",", keys.ids()));
        return owner;
    }

    void reissueIfStale(Snapshot snapshot, WorkloadRecord owner, List<HasMetadata> rights) {
        List<String> current = keys.ids();
        String recorded = new MarkedObject(owner).annotation(SIGNING_KEYS);
        if (current.isEmpty() || current.equals(checked.get(snapshot.key()))
                || current.containsAll(List.of(recorded.split(",", -1)))) {
            return;
        }
        // Version 0.2.0 recorded no keys.
        if (recorded.isEmpty() || reissue(snapshot, rights)) {
            leader.api().annotateOwner(owner, SIGNING_KEYS, String.join(",", current));
        }
        checked.put(snapshot.key(), current);
    }

    private boolean reissue(Snapshot snapshot, List<HasMetadata> rights) {
        HasMetadata secret = rights.stream().filter(Secret.class::isInstance).findFirst().orElseThrow();
        try {
            leader.api().recreate(secret);
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            leader.events().warning(snapshot.subject(), Reason.TokenOutdated,
                    "the cluster's signing key has changed; delete the Secret "
                            + secret.getMetadata().getName() + ", which the controller may not: "
                            + ApiErrors.message(e));
            return false;
        }
        snapshot.main().ifPresent(
                main -> leader.events().normal(snapshot.subject(main), snapshot.epoch(), Reason.TokenReissued,
                        "recreated the Secret " + secret.getMetadata().getName()
                                + ", as the cluster's signing key has changed"));
        return true;
    }
}
