package dev.highlander.workloads.guard.pod;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.gate.GateTools;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ExecAction;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.HTTPHeader;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.LifecycleHandlerBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
    /** The position of the initial delay among them. It and the timeout after it may be left out. */
    private static final int DELAY_INDEX = WRAPPER_WORDS - 2;

    /** How long the wrapper of a readiness probe waits for an agent that says that the pod is unready; see probe.c. */
    private static final int UNREADY_WAIT_SECONDS = 30;
    private static final int OWN_PROBE_SECONDS = 5;

    private GatedProbes() {}

    static void applyTo(Container main, boolean readyStandbys) {
        if (readyStandbys) {
            wrapForReadyStandby(main);
        } else {
            holdBackWithStartupProbe(main);
        }
        wrapHooks(main);
    }

    private static void wrapForReadyStandby(Container main) {
        Probe startup = main.getStartupProbe();
        Probe liveness = main.getLivenessProbe();
        main.setStartupProbe(null);
        if (liveness != null) {
            int startupLimit = startup == null ? 0 : limit(startup);
            main.setLivenessProbe(wrap("liveness", liveness, main, Math.max(startupLimit, delay(liveness))));
        }
        main.setReadinessProbe(createStandbyReadiness(main, main.getReadinessProbe(), startup));
    }

    private static void holdBackWithStartupProbe(Container main) {
        Probe startup = main.getStartupProbe();
        Probe liveness = main.getLivenessProbe();
        // The kubelet counts initial delays from the start of the container, which may be long before that of the program.
        int delay = Math.max(delay(startup), delay(main.getReadinessProbe()));
        if (startup == null) {
            startup = new ProbeBuilder().withPeriodSeconds(1).withFailureThreshold(Integer.MAX_VALUE).build();
        }
        main.setStartupProbe(new ProbeBuilder(wrap("startup", startup, main, delay))
                .withInitialDelaySeconds(null)
                .withTimeoutSeconds(STANDBY_SECONDS)
                .build());
        if (liveness != null && delay(liveness) > delay) {
            main.setLivenessProbe(wrap("liveness", liveness, main, delay(liveness)));
        }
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
        Probe liveness = sidecar.getLivenessProbe();
        if (liveness != null) {
            sidecar.setLivenessProbe(wrap("liveness", liveness, sidecar, delay(liveness)));
        }
        // A request fails by itself while the program does not run, but a command must not run without the lease.
        Probe readiness = sidecar.getReadinessProbe();
        if (readiness != null && readiness.getExec() != null) {
            sidecar.setReadinessProbe(wrap("startup", readiness, sidecar, 0));
        }
        wrapHooks(sidecar);
    }

    /**
     * Gives a gated container a liveness probe that the agent can fail, so that the kubelet stops the container while its pod stays.
     *
     * @return how long the kubelet may take to do so
     */
    public static Duration allowHandOver(Container main) {
        Probe probe = main.getLivenessProbe();
        if (probe == null) {
            probe = new ProbeBuilder(wrap("liveness", ownProbe(), main, 0))
                    .withFailureThreshold(2)
                    .withTimeoutSeconds(STANDBY_SECONDS)
                    .build();
        } else if (!isWrapped(probe)) {
            probe = wrap("liveness", probe, main, 0);
        }
        main.setLivenessProbe(probe);
        return Duration.ofSeconds(limit(probe) + 2L * period(probe));
    }

    /** How long the probes of a container that is not gated yet allow its program to become ready; empty if none says when it is. */
    public static Optional<Duration> startTimeout(Container main) {
        List<Probe> probes = withoutNulls(main.getStartupProbe(), main.getReadinessProbe());
        if (probes.isEmpty()) {
            return Optional.empty();
        }
        int seconds = 0;
        for (Probe probe : probes) {
            seconds = Math.max(seconds, limit(probe));
        }
        return Optional.of(Duration.ofSeconds(seconds));
    }

    /**
     * For how long a container of a guarded pod is unready because of {@code initialDelaySeconds}.
     *
     * @param waiting whether the container has started long before its program, so that the kubelet's own delays are over
     */
    public static Duration initialDelay(Container container, boolean waiting) {
        int seconds = 0;
        for (Probe probe : withoutNulls(container.getStartupProbe(), container.getReadinessProbe())) {
            int kubeletDelay = waiting ? 0 : delay(probe);
            seconds = Math.max(seconds, Math.max(kubeletDelay, wrappedDelay(probe)));
        }
        return Duration.ofSeconds(seconds);
    }

    /** The port of the pod to which the readiness probe of a container that is not gated yet connects. */
    static Optional<String> readinessPort(Container main) {
        Probe readiness = main.getReadinessProbe();
        List<String> request = readiness == null ? List.of() : toRequestWords(readiness, main);
        if (request.isEmpty()) {
            return Optional.empty();
        }
        String host = request.get(1);
        String port = request.get(2);
        return host.isEmpty() ? Optional.of(port) : Optional.empty();
    }

    /** Fails, without ever restarting the agent, while the agent has a warning. That makes it an event where no guarded container has a probe yet. */
    static Probe ofAgent() {
        String script = "[ -s %1$s ] || exit 0; read -r line <%1$s; echo \"$line\"; exit 1"
                .formatted(PodLayout.AGENT_WARNING);
        return new ProbeBuilder()
                .withExec(new ExecAction(List.of(GateTools.BASH.toString(), "-pc", script)))
                .withPeriodSeconds(AGENT_PROBE_SECONDS)
                .withTimeoutSeconds(AGENT_PROBE_SECONDS)
                .withFailureThreshold(Integer.MAX_VALUE)
                .build();
    }

    /** Whether the agent makes a request for one of a gated container's probes or hooks. */
    static boolean needsAgent(Container container) {
        List<Probe> probes = withoutNulls(container.getStartupProbe(), container.getLivenessProbe(),
                container.getReadinessProbe());
        if (probes.stream().anyMatch(probe -> isWrappedRequest(probe.getExec()))) {
            return true;
        }
        Lifecycle hooks = container.getLifecycle();
        return hooks != null && (hasWrappedRequest(hooks.getPostStart()) || hasWrappedRequest(hooks.getPreStop()));
    }

    private static boolean hasWrappedRequest(@Nullable LifecycleHandler hook) {
        return hook != null && isWrappedRequest(hook.getExec());
    }

    private static boolean isWrappedRequest(@Nullable ExecAction exec) {
        if (exec == null) {
            return false;
        }
        List<String> words = exec.getCommand();
        return words.indexOf(PodLayout.TOOLS.program().toString()) == 0
                && words.size() > WRAPPER_WORDS
                && !List.of("exec", "sleep").contains(words.get(WRAPPER_WORDS));
    }

    /** Every such container has one, through which the agent keeps a pod unready. A startup probe stands in for a missing one. */
    private static Probe createStandbyReadiness(Container main, @Nullable Probe readiness, @Nullable Probe startup) {
        String kind = "readiness";
        Probe given;
        if (readiness != null) {
            given = readiness;
        } else if (startup != null) {
            kind = "started";
            given = new ProbeBuilder(startup)
                    .withFailureThreshold(null)
                    .withTerminationGracePeriodSeconds(null)
                    .withPeriodSeconds(OWN_PROBE_SECONDS)
                    .build();
        } else {
            given = ownProbe();
        }
        Probe probe = wrap(kind, given, main, Math.max(delay(given), delay(startup)));
        return new ProbeBuilder(probe)
                .withInitialDelaySeconds(null)
                .withTimeoutSeconds(probe.getTimeoutSeconds() + EXEC_SECONDS + UNREADY_WAIT_SECONDS)
                .build();
    }

    private static void wrapHooks(Container container) {
        Lifecycle hooks = container.getLifecycle();
        if (hooks != null) {
            hooks.setPostStart(wrap("post-start", hooks.getPostStart(), container));
            hooks.setPreStop(wrap("pre-stop", hooks.getPreStop(), container));
        }
    }

    private static Probe ownProbe() {
        return new ProbeBuilder().withPeriodSeconds(OWN_PROBE_SECONDS).build();
    }

    private static boolean isWrapped(Probe probe) {
        return probe.getExec() != null
                && probe.getExec().getCommand().indexOf(PodLayout.TOOLS.program().toString()) == 0;
    }

    private static Probe wrap(String kind, Probe probe, Container main, int delay) {
        int timeout = requireNonNullElse(probe.getTimeoutSeconds(), 1);
        boolean isCommand = probe.getExec() != null;
        // The kubelet expands $(VARIABLE) in a probe's command, but not in the fields of a network probe.
        List<String> action = isCommand
                ? toCommandWords(probe.getExec())
                : escapeVariables(toRequestWords(probe, main));
        return new ProbeBuilder(probe)
                .withHttpGet(null)
                .withTcpSocket(null)
                .withGrpc(null)
                .withExec(createWrapper(kind, delay, timeout, action))
                .withTimeoutSeconds(isCommand ? timeout : timeout + EXEC_SECONDS)
                .build();
    }

    private static List<String> escapeVariables(List<String> words) {
        return words.stream().map(word -> word.replaceAll("\\$(?=[$(])", "\\$\\$")).toList();
    }

    /** The kubelet rejects a hook with {@code tcpSocket} when it is due, so that is left as it is. */
    private static @Nullable LifecycleHandler wrap(String kind, @Nullable LifecycleHandler hook, Container main) {
        if (hook == null || hook.getTcpSocket() != null) {
            return hook;
        }
        List<String> action;
        if (hook.getExec() != null) {
            action = toCommandWords(hook.getExec());
        } else if (hook.getSleep() != null) {
            long seconds = requireNonNullElse(hook.getSleep().getSeconds(), 0L);
            action = List.of("sleep", String.valueOf(seconds));
        } else {
            action = toRequestWords(new ProbeBuilder().withHttpGet(hook.getHttpGet()).build(), main);
        }
        return new LifecycleHandlerBuilder().withExec(createWrapper(kind, 0, 0, action)).build();
    }

    private static ExecAction createWrapper(String kind, int delay, int timeout, List<String> action) {
        List<String> command = new ArrayList<>(
                List.of(PodLayout.TOOLS.program().toString(), "probe", PodLayout.FILES.statusFile().toString(), kind));
        if (delay != 0 || !action.isEmpty()) {
            command.add(Integer.toString(delay));
            command.add(Integer.toString(timeout));
            command.addAll(action);
        }
        return new ExecAction(Collections.unmodifiableList(command));
    }

    private static List<String> toCommandWords(ExecAction exec) {
        List<String> words = new ArrayList<>(exec.getCommand());
        words.addFirst("exec");
        return words;
    }

    /** The protocol, the host, the port, and what else the protocol needs; empty if the probe makes no request. */
    private static List<String> toRequestWords(Probe probe, Container main) {
        if (probe.getGrpc() != null) {
            return List.of("grpc", "", String.valueOf(probe.getGrpc().getPort()), text(probe.getGrpc().getService()));
        }
        if (probe.getTcpSocket() != null) {
            return List.of("tcp", text(probe.getTcpSocket().getHost()),
                    resolvePort(probe.getTcpSocket().getPort(), main));
        }
        HTTPGetAction get = probe.getHttpGet();
        if (get == null) {
            return List.of();
        }
        String scheme = "HTTPS".equals(get.getScheme()) ? "https" : "http";
        List<String> words = new ArrayList<>(
                List.of(scheme, text(get.getHost()), resolvePort(get.getPort(), main), text(get.getPath())));
        for (HTTPHeader header : get.getHttpHeaders()) {
            words.add(header.getName() + ": " + text(header.getValue()));
        }
        return Collections.unmodifiableList(words);
    }

    private static String resolvePort(@Nullable IntOrString port, Container main) {
        String written = port == null ? "" : String.valueOf(port.getValue());
        for (ContainerPort declared : main.getPorts()) {
            if (written.equals(declared.getName())) {
                Integer number = declared.getContainerPort();
                return number == null ? written : number.toString();
            }
        }
        return written;
    }

    private static List<Probe> withoutNulls(@Nullable Probe... probes) {
        List<Probe> present = new ArrayList<>();
        for (Probe probe : probes) {
            if (probe != null) {
                present.add(probe);
            }
        }
        return present;
    }

    private static int delay(@Nullable Probe probe) {
        return probe == null ? 0 : requireNonNullElse(probe.getInitialDelaySeconds(), 0);
    }

    private static int wrappedDelay(Probe probe) {
        if (!isWrapped(probe) || probe.getExec().getCommand().size() <= DELAY_INDEX) {
            return 0;
        }
        String word = probe.getExec().getCommand().get(DELAY_INDEX);
        return word.matches("[0-9]{1,9}") ? Integer.parseInt(word) : 0;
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
