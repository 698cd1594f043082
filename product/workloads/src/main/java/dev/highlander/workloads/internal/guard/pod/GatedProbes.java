package dev.highlander.workloads.internal.guard.pod;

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
import java.time.Duration;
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
public final class GatedProbes {
    /** For starting the wrapper in the container, and asking the agent. */
    private static final int EXEC_SECONDS = 2;
    /** Ten years. A startup probe that returned while the standby waits would be a Warning. */
    private static final int STANDBY_SECONDS = 315_360_000;
    private static final int AGENT_PROBE_SECONDS = 20;
    /** Those before the action. */
    private static final int WRAPPER_WORDS = 6;

    /** How long the wrapper of a readiness probe waits for an agent that says that the pod is unready; see probe.c. */
    private static final int UNREADY_WAIT_SECONDS = 30;
    private static final int OWN_PROBE_SECONDS = 5;

    private GatedProbes() {}

    static void applyTo(Container main, boolean readyStandbys) {
        Optional<Probe> startup = Optional.ofNullable(main.getStartupProbe());
        Optional<Probe> liveness = Optional.ofNullable(main.getLivenessProbe());
        Optional<Probe> readiness = Optional.ofNullable(main.getReadinessProbe());
        if (readyStandbys) {
            int startupLimit = startup.map(GatedProbes::limit).orElse(0);
            main.setStartupProbe(null);
            liveness.ifPresent(probe -> main
                    .setLivenessProbe(wrapped("liveness", probe, main, Math.max(startupLimit, delay(probe)))));
            main.setReadinessProbe(readinessOfStandby(main, readiness, startup));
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
        wrapHooks(main);
    }

    /**
     * A native sidecar gets a startup probe only if later containers wait for it anyway. With one, some kubelets do not restart the pod's other
     * containers (kubernetes#137146).
     */
    static void applyToSidecar(Container sidecar) {
        if (sidecar.getStartupProbe() != null
                || (sidecar.getLifecycle() != null && sidecar.getLifecycle().getPostStart() != null)) {
            applyTo(sidecar, false);
            return;
        }
        Optional.ofNullable(sidecar.getLivenessProbe())
                .ifPresent(probe -> sidecar.setLivenessProbe(wrapped("liveness", probe, sidecar, delay(probe))));
        // A request fails by itself while the program does not run, but a command must not run without the lease.
        Optional.ofNullable(sidecar.getReadinessProbe()).filter(probe -> probe.getExec() != null)
                .ifPresent(probe -> sidecar.setReadinessProbe(wrapped("startup", probe, sidecar, 0)));
        wrapHooks(sidecar);
    }

    /**
     * Gives a gated container a liveness probe that the agent can fail, so that the kubelet stops the container while its pod stays.
     *
     * @return how long the kubelet may take to do so
     */
    public static Duration allowHandOver(Container main) {
        Probe given = main.getLivenessProbe();
        Probe probe = given == null
                ? new ProbeBuilder(wrapped("liveness", ownProbe(), main, 0)).withFailureThreshold(2)
                        .withTimeoutSeconds(STANDBY_SECONDS).build()
                : isWrapped(given) ? given : wrapped("liveness", given, main, 0);
        main.setLivenessProbe(probe);
        return Duration.ofSeconds(limit(probe) + 2L * period(probe));
    }

    /** How long the probes of a container that is not gated yet allow its program to become ready; empty if none says when it is. */
    public static Optional<Duration> startTimeout(Container main) {
        return Stream.concat(Stream.ofNullable(main.getStartupProbe()).map(GatedProbes::limit),
                Stream.ofNullable(main.getReadinessProbe()).map(GatedProbes::limit)).max(Integer::compare)
                .map(Duration::ofSeconds);
    }

    /**
     * For how long a container of a guarded pod is unready because of {@code initialDelaySeconds}.
     *
     * @param waiting whether the container has started long before its program, so that the kubelet's own delays are over
     */
    public static Duration initialDelay(Container container, boolean waiting) {
        return Duration.ofSeconds(
                Stream.concat(Stream.ofNullable(container.getStartupProbe()),
                        Stream.ofNullable(container.getReadinessProbe()))
                        .mapToInt(probe -> Math.max(waiting ? 0 : delay(probe), wrappedDelay(probe))).max().orElse(0));
    }

    /** The port of the pod to which the readiness probe of a container that is not gated yet connects. */
    static Optional<String> readinessPort(Container main) {
        return Optional.ofNullable(main.getReadinessProbe()).map(probe -> request(probe, main))
                .filter(words -> !words.isEmpty() && words.get(1).isEmpty()).map(words -> words.get(2));
    }

    /** Fails, without ever restarting the agent, while the agent has a warning. That makes it an event where no guarded container has a probe yet. */
    static Probe ofAgent() {
        return new ProbeBuilder()
                .withExec(new ExecAction(List.of(GateTools.BASH.toString(), "-pc",
                        "[ -s %1$s ] || exit 0; read -r line <%1$s; echo \"$line\"; exit 1"
                                .formatted(PodLayout.AGENT_WARNING))))
                .withPeriodSeconds(AGENT_PROBE_SECONDS).withTimeoutSeconds(AGENT_PROBE_SECONDS)
                .withFailureThreshold(Integer.MAX_VALUE).build();
    }

    /** Whether the agent makes a request for one of a gated container's probes or hooks. */
    static boolean needsAgent(Container container) {
        Stream<ExecAction> probes = Stream
                .of(Stream.ofNullable(container.getStartupProbe()), Stream.ofNullable(container.getLivenessProbe()),
                        Stream.ofNullable(container.getReadinessProbe()))
                .flatMap(probe -> probe).flatMap(probe -> Stream.ofNullable(probe.getExec()));
        Stream<ExecAction> hooks = Stream.ofNullable(container.getLifecycle())
                .flatMap(all -> Stream.concat(Stream.ofNullable(all.getPostStart()),
                        Stream.ofNullable(all.getPreStop())))
                .flatMap(hook -> Stream.ofNullable(hook.getExec()));
        return Stream.concat(probes, hooks).map(ExecAction::getCommand)
                .anyMatch(words -> words.indexOf(PodLayout.TOOLS.program().toString()) == 0
                        && words.size() > WRAPPER_WORDS
                        && !List.of("exec", "sleep").contains(words.get(WRAPPER_WORDS)));
    }

    /** Every such container has one, through which the agent keeps a pod unready. A startup probe stands in for a missing one. */
    private static Probe readinessOfStandby(Container main, Optional<Probe> readiness, Optional<Probe> startup) {
        Probe given = readiness.or(() -> startup.map(probe -> new ProbeBuilder(probe).withFailureThreshold(null)
                .withTerminationGracePeriodSeconds(null).withPeriodSeconds(OWN_PROBE_SECONDS).build()))
                .orElseGet(GatedProbes::ownProbe);
        Probe probe = wrapped(readiness.isEmpty() && startup.isPresent() ? "started" : "readiness", given, main,
                Math.max(delay(given), startup.map(GatedProbes::delay).orElse(0)));
        return new ProbeBuilder(probe).withInitialDelaySeconds(null)
                .withTimeoutSeconds(probe.getTimeoutSeconds() + EXEC_SECONDS + UNREADY_WAIT_SECONDS).build();
    }

    private static void wrapHooks(Container container) {
        Lifecycle hooks = container.getLifecycle();
        if (hooks != null) {
            hooks.setPostStart(wrapped("post-start", hooks.getPostStart(), container));
            hooks.setPreStop(wrapped("pre-stop", hooks.getPreStop(), container));
        }
    }

    private static Probe ownProbe() {
        return new ProbeBuilder().withPeriodSeconds(OWN_PROBE_SECONDS).build();
    }

    private static boolean isWrapped(Probe probe) {
        return probe.getExec() != null
                && probe.getExec().getCommand().indexOf(PodLayout.TOOLS.program().toString()) == 0;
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
        List<String> command = Stream.concat(Stream.of(PodLayout.TOOLS.program().toString(), "probe",
                PodLayout.FILES.statusFile().toString(), kind, Integer.toString(delay), Integer.toString(timeout)),
                action.stream()).toList();
        return new ExecAction(delay == 0 && action.isEmpty() ? command.subList(0, WRAPPER_WORDS - 2) : command);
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

    private static int wrappedDelay(Probe probe) {
        return isWrapped(probe)
                ? probe.getExec().getCommand().stream().skip(WRAPPER_WORDS - 2).limit(1)
                        .filter(word -> word.matches("[0-9]{1,9}")).mapToInt(Integer::parseInt).sum()
                : 0;
    }

    private static int period(Probe probe) {
        return requireNonNullElse(probe.getPeriodSeconds(), 10);
    }

    /** After how many seconds a probe that never passes has failed for good. */
    private static int limit(Probe probe) {
        return Math.clamp(delay(probe) + (long) requireNonNullElse(probe.getFailureThreshold(), 3) * period(probe), 0,
                STANDBY_SECONDS);
    }

    private static String text(@Nullable String text) {
        return requireNonNullElse(text, "");
    }
}
