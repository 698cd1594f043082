package dev.highlander.workloads.pipeline.provision;

import dev.highlander.resources.Guard;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.GuardRights;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rights of agents beside those to their Leases: to label their workload's pods, and to request tokens. One for each term. */
final class AgentGrants {
    private static final Logger log = LoggerFactory.getLogger(AgentGrants.class);
    /** Pods that are gone stay listed for a while, so that an agent is not denied when it unlabels the previous holder. */
    private static final int RECENT_PODS = Guard.MOST_STANDBYS + 1;
    private static final String TOKEN_POLICY = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/"
            + "token.guard.highlander.plexobject.io";

    private final LeaderApi leader;
    private final Map<WorkloadKey, List<String>> labelledPods;
    private final Map<WorkloadKey, TokenClient> tokenClients;
    private volatile boolean toldOfTokens;

    /** The account that one version of a workload's pods runs as, and whether their agents may patch pods. */
    private record TokenClient(String fingerprint, String account, boolean readyStandbys) {
        static TokenClient of(Snapshot snapshot, GuardSettings settings) {
            Rendering rendering = snapshot.rendering().orElseThrow();
            PodTemplateSpec pod = PodTemplates.of(rendering.plain().getFirst().object()).orElseThrow();
            return new TokenClient(rendering.fingerprint(), GuardRights.accountOf(pod.getSpec()),
                    settings.readyStandbys());
        }
    }

    AgentGrants(LeaderApi leader) {
        this.leader = leader;
        this.labelledPods = leader.memory().newMap();
        this.tokenClients = leader.memory().newMap();
    }

    /** Lets the agents patch the pods that exist. A new pod is scheduled only after this, when the leader opens its scheduling gate. */
    void allowLabels(Snapshot snapshot, ObjectMeta common, boolean again) {
        WorkloadKey key = snapshot.key();
        List<String> pods = snapshot.observed().pods().stream()
                .filter(pod -> snapshot.scope().ownsByLabel(pod) && GuardedPod.labelsHolder(pod.getSpec()))
                .map(pod -> pod.getMetadata().getName()).sorted().toList();
        // A rule without names would cover every pod.
        if (pods.isEmpty()) {
            return;
        }
        List<String> known = labelledPods.getOrDefault(key, List.of());
        if (again || !known.containsAll(pods)) {
            List<String> names = Stream.concat(pods.stream(),
                    known.stream().filter(name -> !pods.contains(name)).limit(RECENT_PODS)).toList();
            GuardRights.forLabels(GuardSettings.name(key.kind().type(), key.name()), names, common)
                    .forEach(object -> leader.api().createIfAbsent(object, object instanceof Role));
            labelledPods.put(key, names);
        }
    }

    /** Whether {@link #allowTokens} has dealt with the workload's present pod template. */
    boolean coversPods(Snapshot snapshot, GuardSettings settings) {
        TokenClient known = tokenClients.get(snapshot.key());
        if (known == null || known.readyStandbys != settings.readyStandbys()) {
            return false;
        }
        // Finding the account renders the pod, which is too slow for every reconciliation.
        if (known.fingerprint.equals(snapshot.rendering().orElseThrow().fingerprint())) {
            return true;
        }
        TokenClient current = TokenClient.of(snapshot, settings);
        return current.account.equals(known.account) && tokenClients.replace(snapshot.key(), known, current);
    }

    /**
     * Lets the agents renew their tokens, and the pods' account request them, which is the only way where no Secret gets a token. An agent with ready
     * standbys may patch pods, so then the token policy must keep other pods of that account from doing the same. A controller that may not grant the
     * right goes on.
     */
    void allowTokens(Snapshot snapshot, GuardSettings settings, ObjectMeta common) {
        TokenClient client = TokenClient.of(snapshot, settings);
        try {
            GuardRights.forTokens(settings.name(), Optional.empty(), common)
                    .forEach(object -> leader.api().createIfAbsent(object, false));
            GuardRights.forPodTokens(settings.name(),
                    Optional.of(client.account).filter(_ -> !client.readyStandbys || hasTokenPolicy()), common)
                    .forEach(object -> leader.api().createIfAbsent(object, object instanceof Role));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            if (!toldOfTokens) {
                toldOfTokens = true;
                log.info(
                        "guards use the tokens of their Secrets only, as the controller may not grant serviceaccounts/token error=\"{}\"",
                        ApiErrors.message(e));
            }
        }
        tokenClients.put(snapshot.key(), client);
    }

    private boolean hasTokenPolicy() {
        return ApiErrors.ifAllowed(() -> leader.reader().json(TOKEN_POLICY)).orElse(Optional.empty()).stream()
                .flatMap(binding -> binding.at("/spec/validationActions").valueStream())
                .anyMatch(action -> action.asText().equals("Deny"));
    }
}
