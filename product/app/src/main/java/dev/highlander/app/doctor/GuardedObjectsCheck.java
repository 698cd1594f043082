package dev.highlander.app.doctor;

import dev.highlander.app.internal.outage.InstalledControllers;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.internal.inject.RelatedObjects;
import dev.highlander.workloads.internal.outage.OutageFacts.Controller;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Names each guarded object that no controller serves. It reads the objects and not their pods, so it also finds a CronJob between its runs.
 *
 * @param namespace the one to check if the account may not list all
 * @param given the configuration, if it comes from a file
 */
record GuardedObjectsCheck(KubernetesClient client, String namespace, Optional<HighlanderConfig> given) implements Check {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> PATHS = List.of("/apis/apps/v1%s/deployments", "/apis/apps/v1%s/statefulsets",
            "/apis/batch/v1%s/cronjobs");

    @Override
    public List<Finding> run() {
        RelatedObjects cluster = new RelatedObjects(new ClientApi(client, TIMEOUT));
        try {
            try {
                return check(cluster, "");
            } catch (KubernetesApi.RejectedException e) {
                if (e.status() != 403) {
                    throw e;
                }
                return check(cluster, namespace);
            }
        } catch (IOException e) {
            return List.of(Finding.skip("cannot list Deployments, StatefulSets and CronJobs: " + e.getMessage(),
                    "run this again with an account that may list them"));
        }
    }

    /** Checks one namespace, or all if {@code only} is empty. */
    private List<Finding> check(RelatedObjects cluster, String only) throws IOException {
        List<ManifestObject> guarded = new ArrayList<>();
        for (String path : PATHS) {
            guarded.addAll(cluster.read(path.formatted(only.isEmpty() ? "" : "/namespaces/" + only),
                    object -> object.isGuarded() && !object.texts("/metadata/labels").containsKey(StandbyObject.LABEL)));
        }
        InstalledControllers controllers = new InstalledControllers(client, given);
        List<Finding> findings = new ArrayList<>();
        for (ManifestObject object : guarded) {
            checkController(object, controllers).ifPresent(findings::add);
        }
        return Finding.orOk(findings.stream().distinct().toList(), "no guarded object"
                + (only.isEmpty() ? "" : " of namespace " + only) + " lacks a controller (" + guarded.size() + " checked)");
    }

    private static Optional<Finding> checkController(ManifestObject object, InstalledControllers controllers) {
        Pod pod = new PodBuilder().withNewMetadata().withNamespace(object.namespace()).withLabels(object.podLabels())
                .endMetadata().build();
        String tenant = object.podLabels().getOrDefault(Marks.TENANT, "");
        return switch (controllers.of(pod)) {
            case Controller.Present _ -> Optional.empty();
            case Controller.Unknown(String why) -> Optional.of(Finding.skip(why,
                    "pass the controller's file as --config, or run this in the controller's pod"));
            case Controller.Absent _ -> Optional.of(Finding.warn(
                    name(object) + " has no controller, so its pod is not replaced when its lease expires",
                    (tenant.isEmpty()
                            ? "run a controller that serves namespace " + object.namespace()
                                    + ": install or upgrade the chart with --set allNamespaces=true"
                            : "run a controller of tenant " + tenant + ", which its label " + Marks.TENANT + " names")
                            + "\nif one runs outside the cluster, pass its file as --config"));
        };
    }

    private static String name(ManifestObject object) {
        return object.kind() + " " + object.namespace() + "/" + object.name();
    }
}
