package dev.highlander.app.doctor;

import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.manifest.EgressCheck;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import dev.highlander.workloads.injected.manifest.RelatedObjects;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the guarded objects. Warns of each that no controller serves or whose agent a NetworkPolicy blocks, and of each that has lost its guard.
 * It reads the objects and not their pods, so it also finds a CronJob between its runs.
 *
 * @param namespace the one to check if the account may not list all
 * @param given the configuration, if it comes from a file
 */
record GuardedObjectsCheck(KubernetesClient client, String namespace,
        Optional<HighlanderConfig> given) implements Check {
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
        String scope = only.isEmpty() ? "" : "/namespaces/" + only;
        Set<String> agents = agentAccounts(cluster, scope);
        InstalledControllers controllers = new InstalledControllers(client, given);
        List<Finding> findings = new ArrayList<>();
        List<Finding> guarded = new ArrayList<>();
        for (String path : PATHS) {
            for (ManifestObject object : cluster.read(path.formatted(scope),
                    each -> isGuarded(each) || hasMisplacedLabel(each)
                            || agents.contains(each.namespace() + "/" + each.guardName()))) {
                if (hasMisplacedLabel(object)) {
                    findings.add(Finding.warn(
                            name(object) + " is not guarded: the label " + InjectedMarks.GUARD + " is not on its pods",
                            "move the label from metadata.labels to the pod template; most charts call that podLabels"));
                } else if (!isGuarded(object)) {
                    findings.add(lostGuard(object));
                } else if (!object.texts("/metadata/labels").containsKey(StandbyObject.LABEL)) {
                    guarded.add(Finding.ok(name(object) + " is guarded by " + guardOf(object)));
                    checkController(object, controllers).ifPresent(findings::add);
                    new EgressCheck(object, cluster.networkOf(object.namespace())).warnings(object.podSpec()).forEach(
                            warning -> findings.add(Finding.warn(name(object) + " has restricted egress", warning)));
                }
            }
        }
        cluster.errors().forEach(error -> findings.add(Finding.skip(error, "run this again with an account that may")));
        return Stream.concat(Finding.orOk(findings.stream().distinct().toList(),
                "no guarded object" + (only.isEmpty() ? "" : " of namespace " + only) + " lacks a controller or egress")
                .stream(), guarded.stream()).toList();
    }

    private static String guardOf(ManifestObject object) {
        if (!object.isGuarded()) {
            return "the label";
        }
        return Marks.MANAGER.equals(object.podLabels().get(Marks.MANAGED_BY))
                ? "its declared workload"
                : "`highlander inject`";
    }

    /** The accounts that {@code inject} has added, as namespace/name. They outlast the guard. Empty for an account that may not list them, as a controller's. */
    private static Set<String> agentAccounts(RelatedObjects cluster, String scope) throws IOException {
        try {
            return cluster.read("/api/v1" + scope + "/serviceaccounts",
                    account -> account.texts("/metadata/labels").containsKey(InjectedMarks.INJECTED)).stream()
                    .map(account -> account.namespace() + "/" + account.name()).collect(Collectors.toSet());
        } catch (KubernetesApi.RejectedException e) {
            if (e.status() != 403) {
                throw e;
            }
            return Set.of();
        }
    }

    private static boolean isGuarded(ManifestObject object) {
        return object.isGuarded() || object.hasGuardLabel();
    }

    /** {@code kubectl label} puts it there, and no webhook sees such an object. */
    private static boolean hasMisplacedLabel(ManifestObject object) {
        return !isGuarded(object) && "true".equals(object.texts("/metadata/labels").get(InjectedMarks.GUARD));
    }

    private static Finding lostGuard(ManifestObject object) {
        return Finding.warn(name(object) + " has lost its guard: only its agent's rights are left",
                "deploy it again through `highlander inject`, or with the guard's label\n"
                        + "if that was intended, wait until its guarded pods are gone and run: kubectl -n "
                        + object.namespace()
                        + " delete serviceaccount,secret,role,rolebinding " + object.guardName() + " "
                        + object.guardName() + ":tokens --ignore-not-found");
    }

    private static Optional<Finding> checkController(ManifestObject object, InstalledControllers controllers) {
        String tenant = object.podLabels().getOrDefault(Marks.TENANT, "");
        return switch (controllers.of(object)) {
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
