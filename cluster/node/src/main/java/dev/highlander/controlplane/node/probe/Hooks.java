package dev.highlander.controlplane.node.probe;

import dev.highlander.controlplane.node.runtime.Attempt;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import java.time.Duration;
import java.util.Optional;

/** Runs a container's life-cycle hooks. */
public final class Hooks {
    private final Prober prober;

    /** Runs hooks with the prober's exec and HTTP handlers. */
    public Hooks(Prober prober) {
        this.prober = prober;
    }

    /**
     * Runs a hook and waits for it, with a timeout.
     *
     * @return the error; empty on success
     */
    public Optional<String> run(Attempt attempt, Container container, LifecycleHandler hook, Duration bound)
            throws InterruptedException {
        ProbeResult result;
        if (hook.getExec() != null) {
            result = prober.execHook(attempt, hook.getExec(), bound);
        } else if (hook.getHttpGet() != null) {
            result = prober.http(attempt, container, hook.getHttpGet(),
                    bound.isPositive() ? bound : Duration.ofMillis(1));
        } else if (hook.getSleep() != null) {
            Long seconds = hook.getSleep().getSeconds();
            Duration wanted = Duration.ofSeconds(seconds == null ? 0 : seconds);
            Thread.sleep(wanted.compareTo(bound) < 0 ? wanted : bound); // the hook's sleep action
            result = ProbeResult.good("");
        } else {
            result = ProbeResult.bad("the hook has none of exec, httpGet and sleep");
        }
        return result.success() ? Optional.empty() : Optional.of(result.output());
    }
}
