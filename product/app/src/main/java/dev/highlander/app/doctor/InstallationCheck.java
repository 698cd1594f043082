package dev.highlander.app.doctor;

import dev.highlander.app.connect.ControllerPods;
import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the controllers in a kubeconfig's cluster, and their fencing. A controller is ready only while it reaches its
 * store and the API server.
 *
 * @param tenant empty for all
 */
record InstallationCheck(KubernetesClient client, Optional<String> tenant) implements Check {
    @Override
    public List<Finding> run() {
        Optional<List<Pod>> pods = ApiErrors.ifAllowed(() -> ControllerPods.list(client, Optional.empty()));
        if (pods.isEmpty()) {
            return List.of(Finding.skip("this account may not list the pods of all namespaces",
                    "run `highlander doctor` in a controller's pod"));
        }
        Map<String, List<Pod>> byTenant = pods.get().stream()
                .filter(pod -> !new PodFacts(pod).ended()
                        && tenant.map(ControllerPods.tenant(pod)::equals).orElse(true))
                .collect(Collectors.groupingBy(ControllerPods::tenant, TreeMap::new, Collectors.toList()));
        if (byTenant.isEmpty()) {
            byTenant.put(tenant.orElse("default"), List.of());
        }
        InstalledControllers installed = new InstalledControllers(client, Optional.empty());
        List<Finding> findings = new ArrayList<>();
        byTenant.forEach((name, its) -> {
            if (!its.isEmpty()) {
                findings.addAll(inPods(name, its));
            } else if (installed.embedded()) {
                findings.add(Finding.skip(
                        "this is an embedded cluster, whose controller runs in no pod and is assumed to be up",
                        "`highlander status` shows its controller and its store"));
            } else {
                findings.add(Finding.fail(
                        "the cluster has no controller pod" + tenant.map(" of tenant "::concat).orElse(""),
                        "install the chart, or check a controller outside the cluster with --config or --storage-type"));
            }
            installed.namespaceOf(name)
                    .ifPresent(found -> findings.addAll(new FencingCheck(client, found, name).run()));
            installed.namespaceOf(name).or(() -> Optional.of("default").filter(_ -> installed.embedded()))
                    .ifPresent(
                            found -> findings.addAll(new NotificationCheck(client,
                                    its.isEmpty() ? found : its.getFirst().getMetadata().getNamespace(), found, name,
                                    List.of()).findings()));
        });
        return Collections.unmodifiableList(findings);
    }

    private static List<Finding> inPods(String tenant, List<Pod> pods) {
        List<Pod> unready = pods.stream().filter(pod -> !new PodFacts(pod).ready()).toList();
        String count = "tenant " + tenant + ": " + (pods.size() - unready.size()) + " of " + pods.size()
                + " controllers are ready";
        Finding readiness = unready.isEmpty()
                ? Finding.ok(count)
                : new Finding(unready.size() == pods.size() ? Finding.Level.FAIL : Finding.Level.WARN, count,
                        "kubectl describe pod " + address(unready.getFirst()));
        return List.of(readiness,
                Finding.skip("their permissions, certificates and store settings need their own credentials",
                        "kubectl exec " + address(pods.getFirst()) + " -- highlander doctor"));
    }

    private static String address(Pod pod) {
        return "-n " + pod.getMetadata().getNamespace() + " " + pod.getMetadata().getName();
    }
}
