package dev.highlander.workloads.guard.pod;

import dev.highlander.guard.agent.PodLayout;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.SubjectBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that let an agent reach its Lease. The agent has an account of its own, whose token only its container mounts, so that the pod keeps the
 * account it had. The pod's account may request the agent's tokens where that is safe; the policies of {@code deploy/guard} confine that to the
 * workload's own pods.
 */
public final class GuardRights {
    /** Helm, Argo CD and Flux then leave an object when its release is removed. When only the guard is, Argo CD prunes it after the rollout. */
    private static final Map<String, String> KEPT = Map.of("helm.sh/resource-policy", "keep",
            "argocd.argoproj.io/sync-options", "Delete=false,PruneLast=true", "kustomize.toolkit.fluxcd.io/prune",
            "disabled");

    private GuardRights() {}

    /** The names of the Leases; one, or one for each of so many ordinals. */
    public static List<String> leases(GuardSettings settings, int ordinals) {
        return settings.perOrdinal()
                ? IntStream.range(0, Math.max(1, ordinals))
                        .mapToObj(ordinal -> PodLayout.leaseName(settings.name() + ".", "pod-" + ordinal))
                        .toList()
                : List.of(settings.name());
    }

    /**
     * A ServiceAccount, its token, a Role and its binding, in the order in which they are to be created.
     *
     * @param common the namespace, labels and owners of all four
     */
    public static List<HasMetadata> of(GuardSettings settings, int ordinals, ObjectMeta common) {
        return of(settings, ordinals, settings.readyStandbys(), common);
    }

    /**
     * The rights of a pod that no controller manages. They outlast their release, because the agent needs them until the program has stopped.
     *
     * <p>Without ready standbys they are a ServiceAccount, its Role, and a Role that lets the pod's account request the agent's tokens. Other pods may
     * share that account, so it gets nothing else. Only a CronJob also gets
     * a Secret, as the token policy does not recognise the pods of a Job that somebody creates from it under a name of their own.
     *
     * <p>Pod names are not known in advance, so an agent that labels the holder may patch every pod, unless an admission policy confines it. Only if it is
     * confined may the pod's own account request its tokens.
     *
     * @param policyInstalled whether the cluster is known to have the policy of {@code deploy/guard}
     */
    public static List<HasMetadata> forManifest(GuardSettings settings, PodSpec pod, boolean policyInstalled,
            ObjectMeta common) {
        return forManifest(settings, 1, pod, policyInstalled, common);
    }

    /** The same with the Leases of so many ordinals, if the settings ask for one each. */
    public static List<HasMetadata> forManifest(GuardSettings settings, int ordinals, PodSpec pod,
            boolean policyInstalled, ObjectMeta common) {
        ObjectMeta kept = new ObjectMetaBuilder(common).addToAnnotations(new TreeMap<>(KEPT)).build();
        if (settings.readyStandbys()) {
            return Stream.concat(of(settings, 1, kept).stream(), forTokens(settings.name(),
                    Optional.of(accountOf(pod)).filter(_ -> policyInstalled), kept).stream()).toList();
        }
        ObjectMeta metadata = new ObjectMetaBuilder(kept).withName(settings.name()).build();
        List<HasMetadata> rights = new ArrayList<>(List.of(new ServiceAccountBuilder().withMetadata(metadata).build(),
                new RoleBuilder().withMetadata(metadata)
                        .withRules(leaseRule(settings, ordinals), podRule(false), tokenRule(settings.name())).build(),
                // A subject without a namespace is in that of its binding.
                binding(metadata, settings.name(), List.of(settings.name()), null)));
        rights.addAll(forTokens(settings.name(), Optional.of(accountOf(pod)), kept));
        if (settings.name().startsWith(GuardSettings.name("cronjob", ""))) {
            rights.add(1, tokenSecret(metadata));
        }
        return List.copyOf(rights);
    }

    /** The same for a cluster that may lack the policy. */
    public static List<HasMetadata> forManifest(GuardSettings settings, PodSpec pod, ObjectMeta common) {
        return forManifest(settings, pod, false, common);
    }

    /** A Role and its binding that let an agent request short-lived tokens with its own token, and with one of its pod's account if that is given. */
    public static List<HasMetadata> forTokens(String account, Optional<String> podAccount, ObjectMeta common) {
        return grant(account + ":tokens", tokenRule(account),
                Stream.concat(Stream.of(account), podAccount.stream()).toList(), common);
    }

    /**
     * A Role and its binding that let a pod's account request the agent's tokens, for a controller that may update Roles but not bindings. So each account
     * has a binding of its own.
     *
     * @param podAccount if empty, there is only the Role, without rules, which revokes the right from all accounts
     */
    public static List<HasMetadata> forPodTokens(String account, Optional<String> podAccount, ObjectMeta common) {
        String name = account + ":pod-tokens";
        RoleBuilder role = new RoleBuilder().withMetadata(new ObjectMetaBuilder(common).withName(name).build());
        if (podAccount.isEmpty()) {
            return List.of(role.build());
        }
        return List.of(role.withRules(tokenRule(account)).build(),
                binding(new ObjectMetaBuilder(common).withName(name + ":" + podAccount.get()).build(), name,
                        List.of(podAccount.get()), common.getNamespace()));
    }

    /** A Role and its binding that let an agent move the holder's label among these pods, of which there is at least one. */
    public static List<HasMetadata> forLabels(String account, List<String> pods, ObjectMeta common) {
        return grant(account + ":labels", new PolicyRuleBuilder().withApiGroups("").withResources("pods")
                .withResourceNames(pods).withVerbs("patch").build(), List.of(account), common);
    }

    /** The rule that lets a standby compare itself with the template of one of the {@code deployments} or {@code statefulsets}. */
    public static PolicyRule ownerRule(String resource, String name, String... verbs) {
        return new PolicyRuleBuilder().withApiGroups("apps").withResources(resource).withResourceNames(name)
                .withVerbs(verbs).build();
    }

    /** The ServiceAccount that a pod runs as. */
    public static String accountOf(PodSpec pod) {
        return Stream.of(pod.getServiceAccountName(), pod.getServiceAccount())
                .filter(name -> name != null && !name.isEmpty()).findFirst().orElse("default");
    }

    /** The same as {@link #of(GuardSettings, int, ObjectMeta)}, with or without the right to patch every pod. */
    public static List<HasMetadata> of(GuardSettings settings, int ordinals, boolean patchesPods, ObjectMeta common) {
        ObjectMeta metadata = new ObjectMetaBuilder(common).withName(settings.name()).build();
        return List.of(
                new ServiceAccountBuilder().withMetadata(metadata).withAutomountServiceAccountToken(false).build(),
                tokenSecret(metadata),
                new RoleBuilder().withMetadata(metadata).withRules(leaseRule(settings, ordinals), podRule(patchesPods))
                        .build(),
                binding(metadata, settings.name(), List.of(settings.name()), common.getNamespace()));
    }

    private static HasMetadata tokenSecret(ObjectMeta account) {
        return new SecretBuilder().withMetadata(account).editMetadata()
                .addToAnnotations("kubernetes.io/service-account.name", account.getName()).endMetadata()
                .withType("kubernetes.io/service-account-token").build();
    }

    private static PolicyRule leaseRule(GuardSettings settings, int ordinals) {
        return new PolicyRuleBuilder().withApiGroups("coordination.k8s.io").withResources("leases")
                .withResourceNames(leases(settings, ordinals).stream()
                        .flatMap(lease -> Stream.of(lease, PodLayout.markerName(lease))).toList())
                .withVerbs("get", "watch", "create", "update", "patch").build();
    }

    /** Pods have generated names. The agent watches its own and those of its peers. */
    private static PolicyRule podRule(boolean patchesPods) {
        return new PolicyRuleBuilder().withApiGroups("").withResources("pods")
                .withVerbs(patchesPods ? List.of("get", "watch", "patch") : List.of("get", "watch")).build();
    }

    private static PolicyRule tokenRule(String account) {
        return new PolicyRuleBuilder().withApiGroups("").withResources("serviceaccounts/token")
                .withResourceNames(account).withVerbs("create").build();
    }

    private static List<HasMetadata> grant(String name, PolicyRule rule, List<String> accounts, ObjectMeta common) {
        ObjectMeta metadata = new ObjectMetaBuilder(common).withName(name).build();
        return List.of(new RoleBuilder().withMetadata(metadata).withRules(rule).build(),
                binding(metadata, name, accounts, common.getNamespace()));
    }

    private static HasMetadata binding(ObjectMeta metadata, String role, List<String> accounts,
            @Nullable String namespace) {
        return new RoleBindingBuilder().withMetadata(metadata).withNewRoleRef("rbac.authorization.k8s.io", "Role", role)
                .withSubjects(accounts.stream().distinct()
                        .map(account -> new SubjectBuilder().withKind("ServiceAccount")
                                .withName(account).withNamespace(namespace).build())
                        .toList())
                .build();
    }
}
