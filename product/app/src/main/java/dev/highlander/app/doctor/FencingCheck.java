package dev.highlander.app.doctor;

import dev.highlander.reconcile.MissingPermission;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that the API server rejects an old leader's writes. It uses dry runs, which a controller's own permissions
 * allow, and which also find a policy that is installed but not bound to this namespace.
 */
record FencingCheck(KubernetesClient client, String namespace, String tenant) implements Check {
    @Override
    public List<Finding> run() {
        try {
            ConfigMap fence = client.configMaps().inNamespace(namespace).withName(KubernetesFence.name(tenant)).get();
            String epoch = fence == null ? "0" : fence.getData().getOrDefault("epoch", "0");
            if (fence == null || epoch.equals("0")) {
                return List.of(Finding.skip("tenant " + tenant + " has no fence in namespace " + namespace + " yet",
                        "run this again once a controller has led"));
            }
            List<Finding> problems = new ArrayList<>();
            ConfigMap unlabelled = new ConfigMapBuilder(fence).editMetadata().withResourceVersion(null)
                    .removeFromLabels(Marks.MANAGED_BY).endMetadata().build();
            if (!isRefused(() -> client.resource(unlabelled).dryRun().update())) {
                problems.add(
                        Finding.warn("the epoch policy is not in force: an old leader's late update would be accepted",
                                "kubectl apply -f deploy/fencing/epoch-policy.yaml (Kubernetes 1.30 or later)"));
            }
            ConfigMap stale = new ConfigMapBuilder().withNewMetadata().withGenerateName("highlander-doctor-")
                    .withNamespace(namespace).withLabels(Map.of(Marks.MANAGED_BY, Marks.MANAGER, Marks.TENANT, tenant))
                    .withAnnotations(Map.of(Marks.EPOCH, "0")).endMetadata().build();
            if (!isRefused(() -> client.resource(stale).dryRun().create())) {
                problems.add(Finding.warn(
                        "the fence policy is not in force: an old leader's late creation would be accepted",
                        "if the policy exists, as after an uninstall and a new install, restart the API servers; otherwise run "
                                + "sed 's/namespace: default/namespace: " + namespace
                                + "/' deploy/fencing/fence-policy.yaml | kubectl apply -f -"));
            }
            return Finding.orOk(problems, "writes below epoch " + epoch + " are refused");
        } catch (KubernetesClientException e) {
            return List.of(Finding.skip(MissingPermission.explain(String.valueOf(e.getMessage())),
                    "correct that and run this again"));
        }
    }

    private static boolean isRefused(Runnable write) {
        try {
            write.run();
            return false;
        } catch (KubernetesClientException e) {
            if (String.valueOf(e.getMessage()).matches("(?s).*'(epoch|fence)\\.highlander\\.plexobject\\.io'.*")) {
                return true;
            }
            throw e;
        }
    }
}
