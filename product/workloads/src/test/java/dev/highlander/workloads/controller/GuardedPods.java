package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Guarded pods and their states, as tests write them. */
public final class GuardedPods {
    /** A container's state. */
    public static final String RUNNING = "{running: {}}";
    /** That of a container whose turn has not come. */
    public static final String INITIALISING = "{waiting: {reason: PodInitializing}}";
    /** That of a container that has crashed. */
    public static final String BACKING_OFF = "{waiting: {reason: CrashLoopBackOff}}";
    private static final KubernetesSerialization YAML = new KubernetesSerialization();

    private GuardedPods() {}

    /** The state of a container that has exited. */
    public static String exited(int code) {
        return "{terminated: {exitCode: " + code + "}}";
    }

    /** A guarded pod on a node, with these fields in its spec. Its uid is its name, and its main container is the first. */
    public static Pod of(String name, String node, String spec, String... passive) {
        Pod pod = YAML.unmarshal("""
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s, uid: %1$s, namespace: default, annotations: {%2$s: 15000ms}}
                spec: {nodeName: %3$s, %4$s}
                """.formatted(name, Marks.GUARD, node, spec), Pod.class);
        List<String> _ = GuardTemplate.applyTo(PodTemplates.of(pod).orElseThrow(),
                pod.getSpec().getContainers().getFirst(),
                new GuardSettings("guard.deployment.web", Duration.ofSeconds(15), false, false, "", "guard",
                        Optional.empty()),
                new GuardShape(0, false, List.of()), Set.of(passive), Map.of(), Optional.empty());
        return pod;
    }

    /** A copy with a status. Containers that are not named are as the phase suggests; the installer has completed, and the agent runs. */
    public static Pod in(Pod pod, String phase, Map<String, String> states) {
        boolean started = phase.equals("Running");
        Function<Container, String> status = container -> {
            String name = container.getName();
            boolean once = pod.getSpec().getInitContainers().contains(container)
                    && container.getRestartPolicy() == null;
            String usual = name.equals("highlander-gate") || (once && started)
                    ? exited(0)
                    : started || name.equals(GuardedPod.AGENT) ? RUNNING : INITIALISING;
            return "{name: %s, image: i, imageID: '', restartCount: 0, ready: false, state: %s}".formatted(name,
                    states.getOrDefault(name, usual));
        };
        return new PodBuilder(pod).withStatus(YAML.unmarshal("""
                phase: %s
                conditions: [{type: Ready, status: '%s'}]
                initContainerStatuses: %s
                containerStatuses: %s
                """.formatted(phase, started && states.isEmpty() ? "True" : "False",
                pod.getSpec().getInitContainers().stream().map(status).toList(),
                pod.getSpec().getContainers().stream().map(status).toList()), PodStatus.class)).build();
    }

    /** A copy whose containers all run, and which is ready. */
    public static Pod running(Pod pod) {
        return in(pod, "Running", Map.of());
    }

    /** Writes the Lease as the pod's agent would when it takes it. */
    static RemoteLeaseObject hold(KubernetesClient client, Pod pod, Duration duration) throws IOException {
        RemoteLeaseObject lease = new RemoteLeaseObject(new ClientApi(client, Duration.ofMinutes(1)), "default",
                GuardedPod.lease(pod).orElseThrow());
        assertThat(lease.write(lease.read().orElse(LeaseRecord.fresh())
                .with(LeaseRecord.Field.HOLDER, pod.getMetadata().getName())
                .with(LeaseRecord.Field.POD_UID, pod.getMetadata().getUid())
                .with(LeaseRecord.Field.NODE, pod.getSpec().getNodeName()).with(LeaseRecord.Field.RELEASED, "")
                .lasting(duration))).isPresent();
        return lease;
    }
}
