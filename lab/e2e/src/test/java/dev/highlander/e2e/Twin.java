package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.stream.Stream;

/** One program in its pods, with or without the guard. */
final class Twin {
    /** Keys of what is observed. */
    static final String REACTIONS = "reactions";
    static final String EXIT = "exit";
    static final String DATA = "data";
    static final String HOOKS = "hooks";

    private final TestNamespace namespace;
    private final Spec spec;
    private final boolean guarded;
    private final TwinRecords records;
    private final Path data;

    /**
     * What both twins of a pair are made from.
     *
     * @param container more fields of the container in YAML, each followed by a comma
     * @param busyProcesses how many it starts on request
     */
    record Spec(String name, TwinProgram program, String container, int busyProcesses) {
        static Spec of(TwinProgram program) {
            return new Spec(program.id(), program, "", 0);
        }
    }

    /**
     * A running program before an event.
     *
     * @param reactions how many it had logged
     */
    record Instance(int start, Pod pod, int reactions) {
        String uid() {
            return pod.getMetadata().getUid();
        }

        String node() {
            return pod.getSpec().getNodeName();
        }

        String containerId() {
            return status(pod).getContainerID();
        }
    }

    Twin(TestNamespace namespace, Spec spec, boolean guarded) {
        this.namespace = namespace;
        this.spec = spec;
        this.guarded = guarded;
        this.records = new TwinRecords(namespace.cluster().newDirectory(namespace.name() + "-" + name() + "-"));
        this.data = namespace.cluster().newDirectory(namespace.name() + "-data-");
        records.write("value", "none yet");
    }

    String name() {
        return spec.name + (guarded ? "-guarded" : "-plain");
    }

    Spec spec() {
        return spec;
    }

    boolean isGuarded() {
        return guarded;
    }

    TwinRecords records() {
        return records;
    }

    List<Path> folders() {
        return List.of(records.folder(), data);
    }

    /** Its pod template in one line of YAML. On several nodes, a standby is never on its holder's. */
    String template(Path scripts, boolean severalNodes) {
        String apart = "{podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:"
                + " [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: " + name() + "}}}]}}";
        return """
                {metadata: {labels: {app: %s}}, spec: {affinity: %s,
                  volumes: [{name: scripts, hostPath: {path: %s}}, {name: witness, hostPath: {path: %s}}, {name: data, hostPath: {path: %s}},
                    {name: jdk, hostPath: {path: %s}}, {name: cache, emptyDir: {}}],
                  containers: [{name: main, image: '%s', command: [sh, /scripts/entrypoint.sh, %s], securityContext: %s, %s
                    lifecycle: {postStart: {exec: {command: [sh, /scripts/hook.sh, postStart]}}, preStop: {exec: {command: [sh, /scripts/hook.sh, preStop]}}},
                    env: [{name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}, {name: BUSY_PROCESSES, value: '%s'},
                      {name: dotted.name, value: 'a b'}, {name: BASH_ENV, value: /nowhere}, {name: SHLVL, value: '7'}],
                    volumeMounts: [{name: scripts, mountPath: /scripts, readOnly: true}, {name: witness, mountPath: /witness}, {name: data, mountPath: /data},
                      {name: jdk, mountPath: /jdk, readOnly: true}, {name: cache, mountPath: /cache}]}]}}"""
                .formatted(name(), severalNodes ? apart : "{}", scripts, records.folder(), data, TwinProgram.JDK,
                        spec.program.image(), spec.program.id(), spec.program.securityContext(), spec.container,
                        spec.busyProcesses > 0 ? spec.busyProcesses : "")
                .replace('\n', ' ');
    }

    /** Waits until there are that many ready pods, and the program serves in one of them. */
    Instance awaitServing(int pods) {
        return await(name() + " serves, with ready pods: " + pods).until(() -> {
            List<Pod> all = namespace.pods(name());
            int start = records.starts();
            boolean serves = all.size() == pods
                    && all.stream().allMatch(pod -> Readiness.isPodReady(pod) && !pod.isMarkedForDeletion())
                    && records.of(start, "log").contains(spec.program.readyText);
            return all.stream().filter(pod -> serves && pod.getMetadata().getUid().equals(records.of(start, "pod")))
                    .findFirst().map(pod -> new Instance(start, pod, reactions(start).size()))
                    .filter(instance -> process(instance).isPresent());
        }, Optional::isPresent).orElseThrow();
    }

    /** Gives the program a new value, which only a clean stop saves. */
    void giveValue(Instance instance) {
        String value = UUID.randomUUID().toString();
        records.write("value", value);
        List<String> client = spec.program.client(instance.pod.getStatus().getPodIP(), value);
        if (!client.isEmpty()) {
            Command.run("", client).succeeded();
        }
    }

    /** PID 1 of its container, unless that has ended. */
    Optional<ProcessHandle> process(Instance instance) {
        return namespace.cluster().firstProcess(instance.node(), instance.containerId());
    }

    /** Signals PID 1 of its container from outside, as a container runtime does. */
    void signal(Instance instance, int signal) {
        namespace.cluster().ctr(instance.node(), "tasks kill -s " + signal + " " + bareId(instance));
    }

    /** Kills all processes of its container, as an OOM kill does on cgroup v2. */
    void crash(Instance instance) {
        namespace.cluster().ctr(instance.node(), "tasks kill --all -s KILL " + bareId(instance));
    }

    List<String> reactionsSince(Instance instance) {
        return reactions(instance.start).stream().skip(instance.reactions).toList();
    }

    /** Waits until the instance has ended and the next one serves, and returns what became of it. */
    Map<String, String> awaitFate(Instance instance) {
        int next = instance.start + 1;
        await(name() + " starts again").until(() -> !records.of(next, "cache").isEmpty());
        boolean samePod = records.of(next, "pod").equals(instance.uid());
        await("the last status of " + name()).until(() -> samePod
                ? termination(instance).isPresent()
                : namespace.pods(name()).stream().noneMatch(pod -> pod.getMetadata().getUid().equals(instance.uid())));
        Pod last = namespace.lastSeen(instance.uid()).orElseThrow();
        Map<String, String> fate = new TreeMap<>();
        fate.put(REACTIONS, String.join(", ", reactionsSince(instance)));
        fate.put(EXIT, termination(instance).map(end -> end.getExitCode() + " " + end.getReason()).orElse("unknown"));
        fate.put(DATA, records.of(next, "data"));
        fate.put("emptyDir", records.of(next, "cache"));
        fate.put("pod", samePod ? "kept" : "replaced, " + last.getStatus().getPhase());
        fate.put(HOOKS, String.join(", ", records.hooksIn(instance.uid()).stream().distinct().toList()));
        fate.put("hooks without the program", String.join(", ", records.hooksWithoutProgram()));
        return fate;
    }

    /** Whether the instance still runs, and is the latest. */
    Map<String, String> survival(Instance instance) {
        return Map.of("program", process(instance).isPresent() ? "runs" : "stopped", "new starts",
                Integer.toString(records.starts() - instance.start));
    }

    private Optional<ContainerStateTerminated> termination(Instance instance) {
        return namespace.lastSeen(instance.uid()).map(Twin::status).stream()
                .flatMap(status -> Stream.of(status.getState(), status.getLastState()))
                .flatMap(state -> Optional.ofNullable(state).map(known -> known.getTerminated()).stream())
                .filter(end -> instance.containerId().equals(end.getContainerID())).findFirst();
    }

    private List<String> reactions(int start) {
        return spec.program.reactions.matcher(records.of(start, "log")).results().map(MatchResult::group).toList();
    }

    private static ContainerStatus status(Pod pod) {
        return pod.getStatus().getContainerStatuses().getFirst();
    }

    private static String bareId(Instance instance) {
        return instance.containerId().replaceFirst(".*/", "");
    }
}
