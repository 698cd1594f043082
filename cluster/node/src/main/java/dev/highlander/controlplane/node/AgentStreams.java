package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.PodLogs.Unavailable;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.host.HostSignal;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Resolves exec, attach, signal and port-forward requests to a running container or pod. */
final class AgentStreams implements PodStreams {
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    private final ContainerRuntime runtime;
    private final Function<NamespacedName, Optional<Pod>> pods;

    AgentStreams(ContainerRuntime runtime, Function<NamespacedName, Optional<Pod>> pods) {
        this.runtime = runtime;
        this.pods = pods;
    }

    @Override
    public Execution exec(String namespace, String pod, String container, List<String> command, boolean terminal)
            throws Unavailable, IOException {
        Attempt attempt = running(pod(namespace, pod), container);
        try {
            return runtime.exec(attempt, command, terminal);
        } catch (StartRefused e) {
            throw new Unavailable(BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Execution attach(String namespace, String pod, String container, boolean input)
            throws Unavailable, IOException {
        Pod found = pod(namespace, pod);
        Attempt attempt = running(found, container);
        Console console = ClientReferences.containers(found).stream()
                .filter(known -> container.equals(known.getName())).findFirst().map(AgentStreams::console)
                .orElse(Console.NONE);
        try {
            return runtime.attach(attempt,
                    new Console(input && console.input(), console.once(), console.terminal()));
        } catch (StartRefused e) {
            throw new Unavailable(BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public long signal(String namespace, String pod, String container, String signal) throws Unavailable, IOException {
        HostSignal parsed = HostSignal.parse(signal)
                .orElseThrow(() -> new Unavailable(BAD_REQUEST, HostSignal.unknown(signal)));
        try {
            return runtime.signal(running(pod(namespace, pod), container), parsed);
        } catch (StartRefused e) {
            throw new Unavailable(BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Socket connect(String namespace, String pod, int port) throws Unavailable, IOException {
        PodUid uid = new PodUid(pod(namespace, pod).getMetadata().getUid());
        if (runtime.observe(uid).filter(ObservedPod::lives).isEmpty()) {
            throw new Unavailable(BAD_REQUEST, "pod \"" + pod + "\" does not run");
        }
        return runtime.connect(uid, port);
    }

    /** Returns a container's stdin and tty settings. */
    static Console console(Container container) {
        return new Console(Boolean.TRUE.equals(container.getStdin()), Boolean.TRUE.equals(container.getStdinOnce()),
                Boolean.TRUE.equals(container.getTty()));
    }

    private Pod pod(String namespace, String name) throws Unavailable {
        return pods.apply(NamespacedName.of(namespace, name))
                .orElseThrow(() -> new Unavailable(NOT_FOUND, "pods \"" + name + "\" not found"));
    }

    private Attempt running(Pod pod, String container) throws Unavailable, IOException {
        return runtime.observe(new PodUid(pod.getMetadata().getUid()))
                .flatMap(observed -> Optional.ofNullable(observed.containers().get(container)))
                .map(ContainerHistory::current).filter(ContainerState.Running.class::isInstance)
                .map(ContainerState::attempt).orElseThrow(() -> new Unavailable(BAD_REQUEST, "container \"" + container
                        + "\" in pod \"" + pod.getMetadata().getName() + "\" is not running"));
    }
}
