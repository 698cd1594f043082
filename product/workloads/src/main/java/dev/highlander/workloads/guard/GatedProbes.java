package dev.highlander.workloads.guard;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.gate.GateTools;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ExecAction;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.LifecycleHandlerBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a container's probes and hooks from running while it waits at the gate, by wrapping them in {@code highlander-gate probe}.
 *
 * <p>Usually a startup probe blocks until the program runs, which holds the other two probes back, and those stay the kubelet's own. A standby that must be
 * ready has no startup probe, and its other two are wrapped instead.
 */
final class GatedProbes {
    /** For starting the wrapper in the container, and asking the agent. */
    private static final int EXEC_SECONDS = 2;
    /** Ten years. A startup probe that returned while the standby waits would be a Warning. */
    private static final int STANDBY_SECONDS = 315_360_000;
    private static final int AGENT_WAIT_SECONDS = 60;

    private GatedProbes() {}

    static void applyTo(Container main, boolean readyStandbys) {
        Optional<Probe> startup = Optional.ofNullable(main.getStartupProbe());
        Optional<Probe> liveness = Optional.ofNullable(main.getLivenessProbe());
        Optional<Probe> readiness = Optional.ofNullable(main.getReadinessProbe());
        if (readyStandbys) {
            int startupLimit = startup.map(probe -> delay(probe) + requireNonNullElse(probe.getFailureThreshold(), 3)
                    * requireNonNullElse(probe.getPeriodSeconds(), 10)).orElse(0);
            main.setStartupProbe(null);
            liveness.ifPresent(probe -> main
                    .setLivenessProbe(wrapped("liveness", probe, main, Math.max(startupLimit, delay(probe)))));
            readiness.ifPresent(probe -> main.setReadinessProbe(wrapped("readiness", probe, main, 0)));
        } else {
            // The kubelet counts initial delays from the start of the container, which may be long before that of the program.
            int delay = Math.max(startup.map(GatedProbes::delay).orElse(0),
                    readiness.map(GatedProbes::delay).orElse(0));
            Probe given = startup.orElseGet(
                    () -> new ProbeBuilder().withPeriodSeconds(1).withFailureThreshold(Integer.MAX_VALUE).build());
            main.setStartupProbe(new ProbeBuilder(wrapped("startup", given, main, delay)).withInitialDelaySeconds(null)
                    .withTimeoutSeconds(STANDBY_SECONDS).build());
            liveness.filter(probe -> delay(probe) > delay)
                    .ifPresent(probe -> main.setLivenessProbe(wrapped("liveness", probe, main, delay(probe))));
        }
        Lifecycle hooks = main.getLifecycle();
        if (hooks != null) {
            hooks.setPostStart(wrapped("post-start", hooks.getPostStart(), main));
            hooks.setPreStop(wrapped("pre-stop", hooks.getPreStop(), main));
        }
    }

    /** Holds the pod's other containers back until the agent has reached the API server, so that a standby that runs can take over at once. */
    static Probe ofAgent() {
        return new ProbeBuilder()
                .withExec(new ExecAction(List.of(GateTools.BASH.toString(), "-pc", "exec 4<> <(:); until [ -e "
                        + PodLayout.AGENT_STARTED + " ]; do ((SECONDS < " + AGENT_WAIT_SECONDS
                        + ")) || { echo 'the agent has not reached the API server yet'; exit 1; }; read -t 0.1 -u 4; done; exit 0")))
                .withPeriodSeconds(1).withTimeoutSeconds(AGENT_WAIT_SECONDS + EXEC_SECONDS)
                .withFailureThreshold(Integer.MAX_VALUE).build();
    }

    private static Probe wrapped(String kind, Probe probe, Container main, int delay) {
        int timeout = requireNonNullElse(probe.getTimeoutSeconds(), 1);
        boolean isCommand = probe.getExec() != null;
        // The kubelet expands $(VARIABLE) in a probe's command, but not in the fields of a network probe.
        List<String> action = isCommand
                ? command(probe.getExec())
                : request(probe, main).stream().map(word -> word.replaceAll("\\$(?=[$(])", "\\$\\$")).toList();
        return new ProbeBuilder(probe).withHttpGet(null).withTcpSocket(null).withGrpc(null)
                .withExec(wrapper(kind, delay, timeout, action))
                .withTimeoutSeconds(isCommand ? timeout : timeout + EXEC_SECONDS).build();
    }

    /** The kubelet rejects a hook with {@code tcpSocket} when it is due, so that is left as it is. */
    private static @Nullable LifecycleHandler wrapped(String kind, @Nullable LifecycleHandler hook, Container main) {
        if (hook == null || hook.getTcpSocket() != null) {
            return hook;
        }
        List<String> action = hook.getExec() != null
                ? command(hook.getExec())
                : hook.getSleep() != null
                        ? List.of("sleep", String.valueOf(requireNonNullElse(hook.getSleep().getSeconds(), 0L)))
                        : request(new ProbeBuilder().withHttpGet(hook.getHttpGet()).build(), main);
        return new LifecycleHandlerBuilder().withExec(wrapper(kind, 0, 0, action)).build();
    }

    private static ExecAction wrapper(String kind, int delay, int timeout, List<String> action) {
        return new ExecAction(Stream.concat(Stream.of(PodLayout.TOOLS.program().toString(), "probe",
                PodLayout.FILES.statusFile().toString(), kind, Integer.toString(delay), Integer.toString(timeout)),
                action.stream()).toList());
    }

    private static List<String> command(ExecAction exec) {
        return Stream.concat(Stream.of("exec"), exec.getCommand().stream()).toList();
    }

    private static List<String> request(Probe probe, Container main) {
        if (probe.getGrpc() != null) {
            return List.of("grpc", "", String.valueOf(probe.getGrpc().getPort()), text(probe.getGrpc().getService()));
        }
        if (probe.getTcpSocket() != null) {
            return List.of("tcp", text(probe.getTcpSocket().getHost()), port(probe.getTcpSocket().getPort(), main));
        }
        HTTPGetAction get = probe.getHttpGet();
        if (get == null) {
            return List.of();
        }
        return Stream.concat(
                Stream.of("HTTPS".equals(get.getScheme()) ? "https" : "http", text(get.getHost()),
                        port(get.getPort(), main), text(get.getPath())),
                get.getHttpHeaders().stream().map(header -> header.getName() + ": " + text(header.getValue())))
                .toList();
    }

    private static String port(@Nullable IntOrString port, Container main) {
        String written = port == null ? "" : String.valueOf(port.getValue());
        return main.getPorts().stream().filter(declared -> written.equals(declared.getName())).findFirst()
                .map(ContainerPort::getContainerPort).map(String::valueOf).orElse(written);
    }

    private static int delay(Probe probe) {
        return requireNonNullElse(probe.getInitialDelaySeconds(), 0);
    }

    private static String text(@Nullable String text) {
        return requireNonNullElse(text, "");
    }
}
