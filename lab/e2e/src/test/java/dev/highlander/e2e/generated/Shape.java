package dev.highlander.e2e.generated;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A workload as a chart would have it, before {@code inject}.
 *
 * @param writesReplicas whether the manifest has {@code replicas: 1}, or leaves it to the default
 * @param containers all but the main one, in their order of starting
 * @param probes those of the main container
 * @param stopSeconds how long each container runs on after SIGTERM
 * @param standbys how many the annotation asks for
 */
record Shape(Kind kind, boolean writesReplicas, List<Container> containers, List<Probe> probes, Volume volume,
        boolean usesSecret, int stopSeconds, int standbys) {
    static final String MAIN = "main";

    /** The object's kind, with the Deployment's strategy or the StatefulSet's governing Service. */
    enum Kind {
        DEPLOYMENT, DEPLOYMENT_RECREATE, DEPLOYMENT_NO_SURGE, STATEFUL_SET, STATEFUL_SET_HEADLESS;

        boolean isStatefulSet() {
            return this == STATEFUL_SET || this == STATEFUL_SET_HEADLESS;
        }
    }

    enum Role {
        NATIVE_SIDECAR, INIT, SIDECAR
    }

    /** What every container mounts as {@code /data}. {@code SHARED} is a ReadWriteMany claim that accepts late writes. */
    enum Volume {
        NONE, EMPTY_DIR, SHARED
    }

    enum ProbeType {
        STARTUP, READINESS, LIVENESS
    }

    enum Handler {
        EXEC, HTTP_GET, TCP_SOCKET
    }

    /** A further container. One that is {@code probed} has an exec probe: of readiness in a sidecar, of startup in a native one. */
    record Container(String name, Role role, boolean active, boolean probed) {
        @Override
        public String toString() {
            return name + (active ? " active" : " passive") + (probed ? " probed" : "");
        }
    }

    record Probe(ProbeType type, Handler handler, int delaySeconds) {
        @Override
        public String toString() {
            return type + " " + handler + " after " + delaySeconds + " s";
        }
    }

    /** The nearest shape that the label can guard. */
    Shape forLabel() {
        return new Shape(kind.isStatefulSet() ? kind : Kind.DEPLOYMENT_RECREATE, writesReplicas, containers, probes,
                volume, usesSecret, stopSeconds, 0);
    }

    /** Whether {@code inject} grants the standby that was asked for. */
    boolean hasStandby() {
        return standbys > 0 && kind != Kind.STATEFUL_SET_HEADLESS && containers.stream().noneMatch(Container::active);
    }

    Stream<Container> containers(Role role) {
        return containers.stream().filter(container -> container.role == role);
    }

    /** The sidecar that {@link Operation#CRASH_SIDECAR} hits: an active one if there is any. */
    Optional<Container> crashingSidecar() {
        List<Container> sidecars = containers.stream().filter(container -> container.role != Role.INIT).toList();
        return sidecars.stream().filter(Container::active).findFirst().or(() -> sidecars.stream().findFirst());
    }

    /** The container that loads the data: an init container that restores it into the emptyDir, or else the main one at each start. */
    String loader() {
        return containers(Role.INIT).filter(container -> container.active && volume == Volume.EMPTY_DIR)
                .map(Container::name).findFirst().orElse(MAIN);
    }

    /** What init containers and probes add to a pod's start, with or without the guard. */
    Duration startDelay() {
        return Duration.ofSeconds(2 * containers.stream().filter(container -> container.role != Role.SIDECAR).count()
                + probes.stream().filter(probe -> probe.type != ProbeType.LIVENESS)
                        .mapToInt(probe -> probe.delaySeconds + Manifest.periodSeconds(probe.handler)).sum());
    }

    @Override
    public String toString() {
        return Stream.of(kind.toString(), writesReplicas ? "replicas written" : "replicas left out",
                "containers " + containers, "probes " + probes, "volume " + volume,
                usesSecret ? "a Secret" : "no Secret",
                "stops in " + stopSeconds + " s", "standbys " + standbys).collect(Collectors.joining(", "));
    }
}
