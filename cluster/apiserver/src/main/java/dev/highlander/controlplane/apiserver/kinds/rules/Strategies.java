package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.NameRule;
import dev.highlander.controlplane.apiserver.kinds.Scope;
import dev.highlander.controlplane.apiserver.kinds.Strategy;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.Map;

/** Maps each built-in resource to its {@link Strategy}. */
public final class Strategies {
    private static final Map<String, Strategy> RULES = Map.ofEntries(
            Map.entry("v1/pods", new PodStrategy()),
            Map.entry("v1/namespaces", new NamespaceStrategy()),
            Map.entry("v1/nodes", RuleSet.rules(CoreRules::node).changes(CoreRules::nodeChange)),
            Map.entry("v1/configmaps", RuleSet.rules(CoreRules::configMap).changes(CoreRules::configMapChange)),
            Map.entry("v1/secrets", RuleSet.rules(CoreRules::secret).changes(CoreRules::secretChange)),
            Map.entry("v1/events", RuleSet.rules(EventRules::core)),
            Map.entry("v1/services",
                    RuleSet.rules(ServiceRules::service).changes(ServiceRules::serviceChange)
                            .onCreate(ServiceRules::created).onUpdate(ServiceRules::updated)),
            Map.entry("v1/endpoints", new Strategy() {
                @Override
                public void validate(ObjectNode object, Problems problems) {
                    NetworkRules.endpoints(object, problems);
                }

                @Override
                public String deprecation() {
                    return "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice";
                }
            }),
            Map.entry("v1/persistentvolumes",
                    RuleSet.rules(StorageObjects::volume).changes(StorageObjects::volumeChange)
                            .onCreate(StorageObjects::volumeCreated)),
            Map.entry("v1/persistentvolumeclaims",
                    RuleSet.rules(StorageObjects::claim).warnings(PodWarnings::ofClaim)
                            .changes(StorageObjects::claimChange)
                            .onCreate(StorageObjects::claimCreated).onUpdate(StorageObjects::claimUpdated)),
            Map.entry("v1/limitranges", RuleSet.rules(ScalingRules::limitRange)),
            Map.entry("v1/resourcequotas", RuleSet.rules(ScalingRules::quota).changes(ScalingRules::quotaChange)),
            Map.entry("v1/replicationcontrollers",
                    RuleSet.rules(WorkloadRules::replicationController)
                            .warnings(PodWarnings.ofTemplate("spec", "template"))),
            Map.entry("v1/podtemplates",
                    RuleSet.rules(WorkloadRules::podTemplate).warnings(PodWarnings.ofTemplate("template"))),
            Map.entry("apps/v1/deployments",
                    RuleSet.rules(WorkloadRules::deployment).warnings(PodWarnings.ofTemplate("spec", "template"))
                            .changes(WorkloadRules::immutableSelector)),
            Map.entry("apps/v1/replicasets",
                    RuleSet.rules(WorkloadRules::replicaSet).warnings(PodWarnings.ofTemplate("spec", "template"))
                            .changes(WorkloadRules::immutableSelector)),
            Map.entry("apps/v1/statefulsets",
                    RuleSet.rules(WorkloadRules::statefulSet).warnings(PodWarnings.ofTemplate("spec", "template"))
                            .changes(WorkloadRules::statefulSetChange)),
            Map.entry("apps/v1/daemonsets",
                    RuleSet.rules(WorkloadRules::daemonSet).warnings(PodWarnings.ofTemplate("spec", "template"))
                            .changes(WorkloadRules::immutableSelector)
                            .onCreate(WorkloadRules::daemonSetCreated).onUpdate(WorkloadRules::daemonSetUpdated)),
            Map.entry("apps/v1/controllerrevisions",
                    RuleSet.rules(WorkloadRules::controllerRevision).changes(WorkloadRules::controllerRevisionChange)),
            Map.entry("batch/v1/jobs",
                    RuleSet.rules(JobRules::job).warnings(PodWarnings.ofTemplate("spec", "template"))
                            .changes(JobRules::jobChange).onCreate(JobRules::created)),
            Map.entry("batch/v1/cronjobs",
                    RuleSet.rules(JobRules::cronJob)
                            .warnings(PodWarnings.ofTemplate("spec", "jobTemplate", "spec", "template"))),
            Map.entry("autoscaling/v2/horizontalpodautoscalers", RuleSet.rules(ScalingRules::autoscaler)),
            Map.entry("autoscaling/v1/horizontalpodautoscalers", RuleSet.rules(ScalingRules::autoscalerV1)),
            Map.entry("policy/v1/poddisruptionbudgets", RuleSet.rules(ScalingRules::budget)),
            Map.entry("networking.k8s.io/v1/ingresses", RuleSet.rules(NetworkRules::ingress)),
            Map.entry("networking.k8s.io/v1/ingressclasses",
                    RuleSet.rules(NetworkRules::ingressClass).changes(NetworkRules::ingressClassChange)),
            Map.entry("networking.k8s.io/v1/networkpolicies", RuleSet.rules(NetworkRules::networkPolicy)),
            Map.entry("networking.k8s.io/v1/servicecidrs",
                    RuleSet.rules(StoredOnlyRules::serviceCidr).changes(StoredOnlyRules::serviceCidrChange)),
            Map.entry("networking.k8s.io/v1/ipaddresses",
                    RuleSet.rules(StoredOnlyRules::ipAddress).changes(StoredOnlyRules.immutable("spec"))),
            Map.entry("storage.k8s.io/v1/volumeattributesclasses",
                    RuleSet.rules(StoredOnlyRules::volumeAttributesClass)
                            .changes(StoredOnlyRules.immutable("driverName", "parameters"))),
            Map.entry("resource.k8s.io/v1/resourceclaims",
                    RuleSet.rules(StoredOnlyRules::resourceClaim).changes(StoredOnlyRules.immutable("spec"))),
            Map.entry("resource.k8s.io/v1/resourceclaimtemplates",
                    RuleSet.rules(StoredOnlyRules::resourceClaimTemplate).changes(StoredOnlyRules.immutable("spec"))),
            Map.entry("resource.k8s.io/v1/resourceslices",
                    RuleSet.rules(StoredOnlyRules::resourceSlice).changes(StoredOnlyRules::resourceSliceChange)),
            Map.entry("resource.k8s.io/v1/deviceclasses", RuleSet.rules(StoredOnlyRules::deviceClass)),
            Map.entry("discovery.k8s.io/v1/endpointslices",
                    RuleSet.rules(NetworkRules::endpointSlice).changes(NetworkRules::endpointSliceChange)),
            Map.entry("events.k8s.io/v1/events", RuleSet.rules(EventRules::events).changes(EventRules::eventsChange)),
            Map.entry("coordination.k8s.io/v1/leases", RuleSet.rules(CoreRules::lease)),
            Map.entry("rbac.authorization.k8s.io/v1/roles", RuleSet.rules(RbacRules::role)),
            Map.entry("rbac.authorization.k8s.io/v1/clusterroles", RuleSet.rules(RbacRules::clusterRole)),
            Map.entry("rbac.authorization.k8s.io/v1/rolebindings",
                    RuleSet.rules(RbacRules::roleBinding).changes(RbacRules::bindingChange)),
            Map.entry("rbac.authorization.k8s.io/v1/clusterrolebindings",
                    RuleSet.rules(RbacRules::clusterRoleBinding).changes(RbacRules::bindingChange)),
            Map.entry("scheduling.k8s.io/v1/priorityclasses",
                    RuleSet.rules(ClusterRules::priorityClass).changes(ClusterRules::priorityClassChange)),
            Map.entry("node.k8s.io/v1/runtimeclasses",
                    RuleSet.rules(ClusterRules::runtimeClass).changes(ClusterRules::runtimeClassChange)),
            Map.entry("storage.k8s.io/v1/storageclasses",
                    RuleSet.rules(StorageObjects::storageClass).changes(StorageObjects::storageClassChange)),
            Map.entry("storage.k8s.io/v1/csinodes",
                    RuleSet.rules(StorageObjects::csiNode).changes(StorageObjects::csiNodeChange)),
            Map.entry("storage.k8s.io/v1/csistoragecapacities",
                    RuleSet.rules(StorageObjects::capacity).changes(StorageObjects::capacityChange)),
            Map.entry("v1/serviceaccounts", RuleSet.NONE.onCreate(CoreDefaults::secretsByName)
                    .onUpdate((updated, _) -> CoreDefaults.secretsByName(updated))),
            Map.entry("storage.k8s.io/v1/csidrivers",
                    RuleSet.rules(StorageObjects::driver).changes(StorageObjects::driverChange)),
            Map.entry("storage.k8s.io/v1/volumeattachments",
                    RuleSet.rules(StorageObjects::attachment).changes(StorageObjects::attachmentChange)),
            Map.entry("admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
                    RuleSet.rules(WebhookRules::webhooks)),
            Map.entry("admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
                    RuleSet.rules(WebhookRules::webhooks)),
            Map.entry("admissionregistration.k8s.io/v1/validatingadmissionpolicies",
                    RuleSet.rules(WebhookRules::admissionPolicy)),
            Map.entry("admissionregistration.k8s.io/v1/validatingadmissionpolicybindings",
                    RuleSet.rules(WebhookRules::admissionPolicyBinding)),
            Map.entry("flowcontrol.apiserver.k8s.io/v1/flowschemas", RuleSet.rules(FlowRules::flowSchema)),
            Map.entry("flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
                    RuleSet.rules(FlowRules::priorityLevel)),
            Map.entry("apiregistration.k8s.io/v1/apiservices", RuleSet.rules(ClusterRules::apiService)),
            Map.entry("v1/componentstatuses", new Strategy() {
                @Override
                public String deprecation() {
                    return "v1 ComponentStatus is deprecated in v1.19+";
                }
            }),
            Map.entry("certificates.k8s.io/v1/certificatesigningrequests",
                    RuleSet.rules(ClusterRules::signingRequest)));

    private Strategies() {}

    /**
     * A kind's properties from the data files.
     *
     * @param scope namespaced or cluster-scoped
     * @param names the format of object names
     * @param generation whether it has {@code metadata.generation}
     * @param unconditionalUpdate whether a PUT may omit the resourceVersion
     * @param createOnUpdate whether a PUT may create the object
     * @param answersWithDeleted whether a delete request returns the object
     * @param keepsStatusOnCreate whether a creation keeps the client's status
     * @param countsAnnotations whether a change of annotations increments the generation
     */
    public record Row(Scope scope, NameRule names, boolean generation, boolean unconditionalUpdate,
            boolean createOnUpdate, boolean answersWithDeleted, boolean keepsStatusOnCreate,
            boolean countsAnnotations) {}

    /** Combines a kind's properties with its own rules, if it has any. */
    public static Strategy of(GroupVersion groupVersion, String plural, Row row) {
        return new BuiltInStrategy(row, RULES.getOrDefault(groupVersion.apiVersion() + "/" + plural, Strategy.PLAIN));
    }
}
