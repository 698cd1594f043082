package dev.highlander.app.doctor;

import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.outage.OutageEstimate;
import dev.highlander.workloads.guard.outage.OutagePart;
import dev.highlander.workloads.guard.outage.OutageReader;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InitFailures;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Estimates the outage after a node loss, for each guarded workload that has a pod.
 *
 * @param given the configuration, if it comes from a file
 */
record FailoverCheck(KubernetesClient client, String namespace, Optional<HighlanderConfig> given, Instant now)
        implements
            Check {
    @Override
    public List<Finding> run() {
        Predicate<Pod> guarded = pod -> GuardedPod.isGuarded(pod.getSpec());
        return ApiErrors.ifAllowed(() -> LivePods.matching(client.pods().inAnyNamespace(), guarded))
                .map(pods -> check(pods, ""))
                .or(() -> ApiErrors.ifAllowed(() -> LivePods.matching(client.pods().inNamespace(namespace), guarded))
                        .map(pods -> check(pods, " of namespace " + namespace)))
                .orElseGet(
                        () -> List.of(Finding.skip("the account cannot list pods", "allow that and run this again")));
    }

    private List<Finding> check(List<Pod> pods, String scope) {
        InstalledControllers controllers = new InstalledControllers(client, given);
        OutageReader reader = new OutageReader(client, now);
        List<Finding> findings = new ArrayList<>();
        for (GuardTarget target : targets(client, pods)) {
            reader.estimate(target, controllers.of(target.pods().getFirst()))
                    .ifPresent(estimate -> findings.add(finding(target.key(), estimate)));
            InitFailures.warnings(target.pods()).forEach(
                    warning -> findings.add(Finding.warn(target.key() + " has an init that needs PID 1", warning)));
        }
        return Finding.orOk(findings, "no guarded workload" + scope + " has a pod that could fail over");
    }

    /** Groups guarded pods by their workloads. */
    static List<GuardTarget> targets(KubernetesClient client, List<Pod> pods) {
        Map<WorkloadKey, List<Pod>> workloads = new TreeMap<>();
        pods.forEach(pod -> new MarkedObject(pod).workload().or(() -> injectedKey(pod))
                .ifPresent(key -> workloads.computeIfAbsent(key, _ -> new ArrayList<>()).add(pod)));
        return workloads.entrySet().stream().map(each -> target(client, each.getKey(), each.getValue())).toList();
    }

    private static Optional<WorkloadKey> injectedKey(Pod pod) {
        return InjectedMarks.keyOf(pod).filter(_ -> new MarkedObject(pod).workload().isEmpty());
    }

    private static GuardTarget target(KubernetesClient client, WorkloadKey key, List<Pod> pods) {
        return new GuardTarget(key, pods,
                injectedKey(pods.getFirst()).map(_ -> new GuardTarget.Injected(Optional.empty(), true, "")),
                Optional.empty(), () -> OutageReader.isPinned(client, pods.getFirst()),
                key.kind() == WorkloadKind.PERSISTENT && OrdinalLeases.usedBy(pods) > 1
                        ? ApiErrors
                                .ifAllowed(
                                        () -> new ApiReader(client).get(StatefulSet.class, key.namespace(), key.name()))
                                .flatMap(set -> set)
                        : Optional.empty());
    }

    private static Finding finding(WorkloadKey key, OutageEstimate estimate) {
        return new Finding(
                estimate.parts().stream().anyMatch(OutagePart::large) ? Finding.Level.WARN : Finding.Level.OK,
                key + " after a node's loss: " + estimate.summary(),
                estimate.parts().stream()
                        .map(part -> part.kind().text() + ", " + part.delay().text() + ": " + part.explanation())
                        .collect(Collectors.joining("\n")));
    }
}
