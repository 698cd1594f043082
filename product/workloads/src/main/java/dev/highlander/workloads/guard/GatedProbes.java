package dev.highlander.workloads.guard;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.gate.GateTools;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ExecAction;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.LifecycleHandlerBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a container's probes and {@code postStart} hook from firing while it waits at the gate. Usually a startup probe does that, which passes when the
 * program runs and holds the other two back until then. A standby that must be ready has none, and its other two are wrapped instead.
 */
final class GatedProbes {
    /** For starting the wrapper in the container. */
    private static final int EXEC_SECONDS = 2;
    /** How long one startup probe waits for the program, so that a standby is not probed each second and yet is ready at once. */
    private static final int WAIT_SECONDS = 60;

    private GatedProbes() {}

    static void applyTo(Container main, boolean readyStandbys) {
        Optional<Probe> startup = Optional.ofNullable(main.getStartupProbe());
        int startupLimit = startup.map(probe -> delay(probe)
                + requireNonNullElse(probe.getFailureThreshold(), 3) * requireNonNullElse(probe.getPeriodSeconds(), 10))
                .orElse(0);
        if (readyStandbys) {
            main.setStartupProbe(null);
            Optional.ofNullable(main.getLivenessProbe()).ifPresent(
                    probe -> main.setLivenessProbe(wrapped(probe, main, Math.max(startupLimit, delay(probe)))));
            Optional.ofNullable(main.getReadinessProbe())
                    .ifPresent(probe -> main.setReadinessProbe(wrapped(probe, main, 0)));
        } else {
            // The kubelet counts a liveness probe's delay from the start of the container, which may be long ago.
            int delay = startup.or(() -> Optional.ofNullable(main.getLivenessProbe())).map(GatedProbes::delay)
                    .orElse(0);
            main.setStartupProbe(new ProbeBuilder()
                    .withExec(script("startup", WAIT_SECONDS, delay, startupLimit,
                            startup.map(probe -> action(probe, main)).orElse(List.of())))
                    .withPeriodSeconds(1)
                    .withTimeoutSeconds(WAIT_SECONDS + startup.map(GatedProbes::timeout).orElse(1) + EXEC_SECONDS)
                    .withFailureThreshold(Integer.MAX_VALUE).build());
        }
        LifecycleHandler hook = main.getLifecycle() == null ? null : main.getLifecycle().getPostStart();
        if (hook != null && hook.getSleep() == null) {
            main.getLifecycle().setPostStart(new LifecycleHandlerBuilder().withExec(script("post-start", 0, 0, 0,
                    action(new ProbeBuilder().withExec(hook.getExec()).withHttpGet(hook.getHttpGet())
                            .withTcpSocket(hook.getTcpSocket()).build(), main)))
                    .build());
        }
    }

    /** Holds the pod's other containers back until the agent has reached the API server, so that a standby that runs can take over at once. */
    static Probe ofAgent() {
        return new ProbeBuilder()
                .withExec(new ExecAction(List.of(GateTools.BASH.toString(), "-pc",
                        "exec 4<> <(:); until [ -e " + PodLayout.AGENT_STARTED + " ]; do ((SECONDS < " + WAIT_SECONDS
                                + ")) || { echo 'the agent has not reached the API server yet'; exit 1; }; read -t 0.1 -u 4; done; exit 0")))
                .withPeriodSeconds(1).withTimeoutSeconds(WAIT_SECONDS + EXEC_SECONDS)
                .withFailureThreshold(Integer.MAX_VALUE).build();
    }

    private static Probe wrapped(Probe probe, Container main, int delay) {
        return new ProbeBuilder(probe).withHttpGet(null).withTcpSocket(null)
                .withExec(script("standby", 0, delay, 0, action(probe, main)))
                .withTimeoutSeconds(timeout(probe) + EXEC_SECONDS).build();
    }

    private static ExecAction script(String kind, int wait, int delay, int limit, List<String> action) {
        return new ExecAction(Stream
                .of(PodLayout.TOOLS.probe(),
                        List.of(PodLayout.FILES.statusFile().toString(), kind, Integer.toString(wait),
                                Integer.toString(delay),
                                Integer.toString(limit)),
                        action)
                .flatMap(List::stream).toList());
    }

    /** Of HTTPS and gRPC only the port is tried. */
    private static List<String> action(Probe probe, Container main) {
        HTTPGetAction get = probe.getHttpGet();
        if (probe.getExec() != null) {
            return Stream.concat(Stream.of("exec"), probe.getExec().getCommand().stream()).toList();
        }
        if (probe.getGrpc() != null) {
            return List.of("tcp", "", String.valueOf(probe.getGrpc().getPort()));
        }
        if (probe.getTcpSocket() != null) {
            return List.of("tcp", text(probe.getTcpSocket().getHost()), port(probe.getTcpSocket().getPort(), main));
        }
        if (get == null || "HTTPS".equals(get.getScheme())) {
            return get == null ? List.of() : List.of("tcp", text(get.getHost()), port(get.getPort(), main));
        }
        String path = text(get.getPath());
        return Stream.concat(
                Stream.of("http", text(get.getHost()), port(get.getPort(), main),
                        path.startsWith("/") ? path : "/" + path),
                get.getHttpHeaders().stream().map(header -> header.getName() + ": " + header.getValue())).toList();
    }

    private static String port(@Nullable IntOrString port, Container main) {
        String written = port == null ? "" : String.valueOf(port.getValue());
        return main.getPorts().stream().filter(declared -> written.equals(declared.getName())).findFirst()
                .map(ContainerPort::getContainerPort).map(String::valueOf).orElse(written);
    }

    private static int delay(Probe probe) {
        return requireNonNullElse(probe.getInitialDelaySeconds(), 0);
    }

    private static int timeout(Probe probe) {
        return requireNonNullElse(probe.getTimeoutSeconds(), 1);
    }

    private static String text(@Nullable String text) {
        return requireNonNullElse(text, "");
    }
}
