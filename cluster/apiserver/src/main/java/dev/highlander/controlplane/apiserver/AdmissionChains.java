package dev.highlander.controlplane.apiserver;

import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.admission.AdmissionChain;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.admission.ClaimResize;
import dev.highlander.controlplane.apiserver.admission.EpochFence;
import dev.highlander.controlplane.apiserver.admission.NamespaceLifecycle;
import dev.highlander.controlplane.apiserver.admission.NewObjects;
import dev.highlander.controlplane.apiserver.admission.NodeRestriction;
import dev.highlander.controlplane.apiserver.admission.Priorities;
import dev.highlander.controlplane.apiserver.admission.RoleEscalation;
import dev.highlander.controlplane.apiserver.admission.RuntimeClasses;
import dev.highlander.controlplane.apiserver.admission.ServiceAccounts;
import dev.highlander.controlplane.apiserver.admission.ServiceAddressing;
import dev.highlander.controlplane.apiserver.admission.podsecurity.PodSecurity;
import dev.highlander.controlplane.apiserver.admission.review.AdmissionPolicies;
import dev.highlander.controlplane.apiserver.admission.review.MutatingWebhooks;
import dev.highlander.controlplane.apiserver.admission.review.ValidatingWebhooks;
import dev.highlander.controlplane.apiserver.certificates.SigningRequests;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.objects.StoredQuotas;
import dev.highlander.controlplane.apiserver.quota.LimitRanges;
import dev.highlander.controlplane.apiserver.quota.Quotas;
import dev.highlander.controlplane.apiserver.remote.Reviewers;
import dev.highlander.controlplane.store.Store;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The admission plugins in Kubernetes' order: built-in defaults, mutating webhooks, Service address allocation,
 * built-in checks, policies and validating webhooks, and finally quotas.
 *
 * @param clients the chain for client requests
 * @param server the chain for the server's own writes; it omits webhooks and policies, so that an unreachable webhook
 *     cannot block startup
 */
record AdmissionChains(AdmissionChain clients, AdmissionChain server) {
    static AdmissionChains over(Store store, ClusterReader cluster, RandomGenerator random, Authorizer authorizer,
            ServiceAddresses services, Reviewers reviewers, boolean serviceAccounts) {
        List<AdmissionStep> additions = List.of(new NamespaceLifecycle(), new LimitRanges(),
                serviceAccounts ? new ServiceAccounts(random) : new AdmissionStep() {}, new Priorities(),
                new NewObjects(), new RuntimeClasses());
        List<AdmissionStep> rules = List.of(new ServiceAddressing(services, random), new EpochFence(),
                new CreateOnUpdate(authorizer), new RoleEscalation(authorizer), new NodeRestriction(authorizer),
                new PodSecurity(), new ClaimResize(),
                new SigningRequests(authorizer));
        List<AdmissionStep> reviews = List.of(new AdmissionPolicies(store, authorizer),
                new ValidatingWebhooks(store, reviewers, authorizer));
        List<AdmissionStep> changes = List.of(new MutatingWebhooks(store, reviewers, additions, authorizer));
        List<AdmissionStep> counts = List.of(new Quotas(new StoredQuotas(store)));
        return new AdmissionChains(
                new AdmissionChain(join(List.of(additions, changes, rules, reviews, counts)), cluster),
                new AdmissionChain(join(List.of(additions, rules, counts)), cluster));
    }

    private static List<AdmissionStep> join(List<List<AdmissionStep>> parts) {
        return parts.stream().flatMap(List::stream).toList();
    }
}
