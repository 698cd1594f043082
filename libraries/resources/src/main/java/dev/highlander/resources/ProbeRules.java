package dev.highlander.resources;

import dev.highlander.resources.internal.StopSignals;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Probe;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates the short fields for probes and {@code lifecycle}, so that a mistake is found before the running program is replaced. */
record ProbeRules(HostProgramRules.Refusals refusals) {
    void check(PodTemplate template) {
        template.livenessProbe().ifPresent(probe -> checkProbe("livenessProbe", probe));
        template.readinessProbe().ifPresent(probe -> checkProbe("readinessProbe", probe));
        template.startupProbe().ifPresent(probe -> checkProbe("startupProbe", probe));
        Lifecycle lifecycle = template.lifecycle().orElseGet(Lifecycle::new);
        checkHook("lifecycle.postStart", lifecycle.getPostStart());
        checkHook("lifecycle.preStop", lifecycle.getPreStop());
        String signal = lifecycle.getStopSignal();
        if (signal != null && template.isHostProgram() && !StopSignals.OF_HOST_PROGRAMS.contains(signal)) {
            refusals.refuse("lifecycle.stopSignal", signal, StopSignals.EXPECTED);
        }
    }

    private void checkProbe(String field, Probe probe) {
        long actions = Stream.of(probe.getExec(), probe.getHttpGet(), probe.getTcpSocket(), probe.getGrpc())
                .filter(Objects::nonNull).count();
        if (actions != 1) {
            refusals.refuse(field, actions + " checks", "expected one of exec, httpGet, tcpSocket and grpc");
        }
        if (probe.getExec() != null && probe.getExec().getCommand().isEmpty()) {
            refusals.refuse(field + ".exec.command", "nothing", "expected a command, such as `[test, -e, /run/ready]`");
        }
        if ((probe.getHttpGet() != null && probe.getHttpGet().getPort() == null)
                || (probe.getTcpSocket() != null && probe.getTcpSocket().getPort() == null)
                || (probe.getGrpc() != null && probe.getGrpc().getPort() == null)) {
            refusals.refuse(field, "no port", "expected a `port` to check");
        }
    }

    private void checkHook(String field, @Nullable LifecycleHandler hook) {
        if (hook != null) {
            long actions = Stream.of(hook.getExec(), hook.getHttpGet(), hook.getTcpSocket(), hook.getSleep())
                    .filter(Objects::nonNull).count();
            if (actions != 1) {
                refusals.refuse(field, actions + " actions", "expected one of exec, httpGet and sleep");
            }
        }
    }
}
