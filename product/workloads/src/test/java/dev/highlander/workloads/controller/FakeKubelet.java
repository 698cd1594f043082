package dev.highlander.workloads.controller;

import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A scheduler and kubelet that act only when a test calls them, and a witness of what runs. A program is named by its main container's first argument.
 * Like a well-behaved daemon, it exits with 0 when it is told to stop. The image {@code missing} never starts.
 */
final class FakeKubelet {
    private final KubernetesClient client;
    private final InstantSource clock;
    /** By uid, the pods whose main container runs. */
    private final Map<String, Pod> running = new LinkedHashMap<>();
    private final List<Pod> started = new ArrayList<>();
    private final List<String> overlaps = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private boolean slowToStop;
    private boolean silent;
    private final Set<String> unpullable = new HashSet<>(Set.of("missing"));

    FakeKubelet(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
    }

    /** While set, programs that are told to stop run on. */
    void slowToStop(boolean slow) {
        slowToStop = slow;
    }

    /** While set, {@link #sync} does nothing. */
    void silent(boolean isSilent) {
        silent = isSilent;
    }

    /** From now on, no pod with this main image starts. */
    void prune(String image) {
        unpullable.add(image);
    }

    List<Pod> running(String program) {
        return running.values().stream().filter(pod -> program(pod).equals(program)).toList();
    }

    List<Pod> started(String program) {
        return started.stream().filter(pod -> program(pod).equals(program)).toList();
    }

    List<String> overlaps() {
        return overlaps;
    }

    /** Starts what is new and stops what is being deleted. A force-deleted pod's program runs on. */
    void sync() {
        if (silent) {
            return;
        }
        List<Pod> pods = new ArrayList<>(client.pods().inAnyNamespace().list().getItems());
        // No agent runs here that would make a guarded replacement wait for the lease, so the old pod stops first.
        pods.sort(Comparator.comparing(pod -> !(pod.isMarkedForDeletion() && GuardedPod.isGuarded(pod.getSpec()))));
        for (Pod pod : pods) {
            try {
                if (pod.isMarkedForDeletion()) {
                    stop(pod);
                } else if (pod.getSpec().getSchedulingGates().isEmpty()
                        && pod.getStatus().getContainerStatuses().isEmpty()) {
                    start(pod);
                }
            } catch (KubernetesClientException e) {
                if (e.getCode() != 404 && e.getCode() != 409) {
                    throw e;
                }
            }
        }
    }

    /** The main container exits by itself; other regular containers run on. Under a policy that restarts it, nothing changes. */
    void exit(Pod pod, int code) {
        String policy = pod.getSpec().getRestartPolicy();
        if (policy.equals("Never") || (policy.equals("OnFailure") && code == 0)) {
            end(pod, code, pod.getSpec().getContainers().size() > 1 ? "Running" : code == 0 ? "Succeeded" : "Failed",
                    "");
        }
    }

    /** Reports only afterwards that the first init container had failed once, and that its retry has succeeded. */
    void reportInitRetry(Pod pod, int code) {
        patchStatus(pod, """
                {'initContainerStatuses':[{'name':'%s','image':'i','imageID':'','restartCount':1,'ready':true,
                  'state':{'terminated':{'exitCode':0}},'lastState':{'terminated':{'exitCode':%s,'finishedAt':'%s'}}}]}
                """.formatted(pod.getSpec().getInitContainers().getFirst().getName(), code, clock.instant()));
    }

    /** As under memory pressure or at a node shutdown: the program exits with 0, and the pod stays. */
    void evict(Pod pod) {
        end(pod, 0, "Succeeded", ",{'type':'DisruptionTarget','status':'True','reason':'TerminationByKubelet'}");
    }

    /** The program exits with 0, whatever the restart policy, and the pod's status gives no reason. */
    void stopQuietly(Pod pod) {
        end(pod, 0, "Succeeded", "");
    }

    /** As a node of {@code up} reports a claimed start of which a power cut has left no trace. */
    void loseStart(Pod pod) {
        running.remove(pod.getMetadata().getUid());
        patchStatus(pod,
                """
                        {'phase':'Failed','reason':'MayHaveStarted','containerStatuses':[{'name':'main','image':'i','imageID':'',
                          'restartCount':0,'ready':false,
                          'state':{'terminated':{'exitCode':137,'reason':'ContainerStatusUnknown','finishedAt':'%s'}}}]}
                        """
                        .formatted(clock.instant()));
    }

    void bind(Pod pod) {
        client.raw(path(pod) + "/binding", "POST",
                Map.of("apiVersion", "v1", "kind", "Binding", "metadata",
                        Map.of("name", pod.getMetadata().getName(), "uid", pod.getMetadata().getUid()),
                        "target", Map.of("kind", "Node", "name", "node")));
    }

    private void start(Pod pod) {
        if (pod.getSpec().getNodeName() == null) {
            bind(pod);
        }
        if (unpullable.contains(main(pod).getImage())) {
            report(pod, "Pending", "'waiting':{'reason':'ErrImagePull'}", "");
            return;
        }
        report(pod, "Running", "'running':{}", "");
        running(program(pod)).forEach(other -> overlaps.add(path(pod) + " beside " + path(other)));
        running.put(pod.getMetadata().getUid(), pod);
        started.add(pod);
        log.add("start " + pod.getMetadata().getName());
    }

    private void stop(Pod pod) {
        if (running.containsKey(pod.getMetadata().getUid())) {
            if (slowToStop) {
                return;
            }
            end(pod, 0, "Succeeded", "");
        } else if (!new PodFacts(pod).ended()) {
            patchStatus(pod, "{'phase':'Failed','conditions':[{'type':'ContainersReady','status':'False'},"
                    + "{'type':'highlander.plexobject.io/NeverStarted','status':'True','message':'confirmed'}]}");
        }
        client.raw(path(pod), "DELETE",
                Map.of("gracePeriodSeconds", 0, "preconditions", Map.of("uid", pod.getMetadata().getUid())));
    }

    private void end(Pod pod, int code, String phase, String conditions) {
        running.remove(pod.getMetadata().getUid());
        log.add("exit " + code + " " + pod.getMetadata().getName());
        report(pod, phase, "'terminated':{'exitCode':%s,'startedAt':'%s','finishedAt':'%s'}".formatted(code,
                clock.instant().minusSeconds(60), clock.instant()), conditions);
    }

    private void report(Pod pod, String phase, String mainState, String conditions) {
        boolean ready = mainState.startsWith("'running'");
        String containers = pod.getSpec().getContainers().stream()
                .map(container -> "{'name':'%s','image':'i','imageID':'','restartCount':0,'ready':%s,'state':{%s}}"
                        .formatted(container.getName(), ready,
                                container.equals(main(pod)) || !phase.equals("Running") ? mainState : "'running':{}"))
                .collect(Collectors.joining(","));
        patchStatus(pod, "{'phase':'%s','containerStatuses':[%s],'conditions':[{'type':'Ready','status':'%s'}%s]}"
                .formatted(phase, containers, ready ? "True" : "False", conditions));
    }

    private void patchStatus(Pod pod, String status) {
        client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{'metadata':{'uid':'%s'},'status':%s}".formatted(pod.getMetadata().getUid(), status).replace('\'',
                        '"'));
    }

    private static Container main(Pod pod) {
        return PodTemplates.main(PodTemplates.of(pod).orElseThrow());
    }

    private static String program(Pod pod) {
        String program = main(pod).getArgs().getFirst();
        for (EnvVar variable : main(pod).getEnv()) {
            program = program.replace("$(" + variable.getName() + ")", String.valueOf(variable.getValue()));
        }
        return program;
    }

    private static String path(Pod pod) {
        return "/api/v1/namespaces/" + pod.getMetadata().getNamespace() + "/pods/" + pod.getMetadata().getName();
    }

    @Override
    public String toString() {
        return log.toString();
    }
}
