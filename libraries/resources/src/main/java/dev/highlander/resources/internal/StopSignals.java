package dev.highlander.resources.internal;

import dev.highlander.resources.PodTemplate;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Lifecycle;
import java.util.List;
import java.util.Optional;

/** Which {@code lifecycle.stopSignal} can take effect. */
public final class StopSignals {
    /** Those that both the node and the gate can send to a host program. */
    public static final List<String> OF_HOST_PROGRAMS = List.of("SIGHUP", "SIGINT", "SIGQUIT", "SIGABRT", "SIGKILL",
            "SIGUSR1", "SIGUSR2", "SIGALRM", "SIGTERM", "SIGWINCH", "SIGPWR");
    public static final String EXPECTED = "expected one of " + String.join(", ", OF_HOST_PROGRAMS);

    private StopSignals() {}

    /** Of a host program. */
    static Optional<Refusal> refusal(PodTemplate pod) {
        return signal(pod).filter(signal -> !OF_HOST_PROGRAMS.contains(signal))
                .map(signal -> new Refusal("lifecycle.stopSignal", signal, EXPECTED));
    }

    static Optional<SpecWarnings.Warning> warning(PodTemplate pod) {
        if (pod.isHostProgram() || signal(pod).isEmpty()) {
            return Optional.empty();
        }
        String field = pod.lifecycle().map(Lifecycle::getStopSignal).isPresent() ? "lifecycle.stopSignal" : "template";
        return Optional.of(new SpecWarnings.Warning(field,
                "a container's `stopSignal` is used only by a Kubernetes cluster with the feature gate ContainerStopSignals, and needs"
                        + " `template.spec.os.name`; elsewhere, set the image's STOPSIGNAL or a `preStop` hook"));
    }

    private static Optional<String> signal(PodTemplate pod) {
        return pod.lifecycle().map(Lifecycle::getStopSignal)
                .or(() -> pod.mainContainer().map(Container::getLifecycle).map(Lifecycle::getStopSignal));
    }
}
