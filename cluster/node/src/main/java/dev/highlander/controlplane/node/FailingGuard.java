package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.host.HostProgram;
import dev.highlander.host.SharedAgent;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails the pod of a host program whose guard keeps failing before the program has started. The guard's agent is a sidecar,
 * so it would be restarted for ever, while the gate waits for its lease and the pod looks as if it ran.
 */
final class FailingGuard {
    private static final Logger log = LoggerFactory.getLogger(FailingGuard.class);
    /** The node's back-off spreads them over at least ten seconds. */
    private static final int MAX_FAILURES = 3;
    private static final int LOG_LINES = 80;
    private static final int MAX_QUOTE = 300;

    private FailingGuard() {}

    static Optional<Refusal> refusal(Pod pod, Map<String, ContainerHistory> containers, ContainerRuntime runtime) {
        ContainerHistory agent = containers.get(SharedAgent.AGENT);
        if (agent == null || !HostProgram.failsOver(pod.getSpec()) || pod.isMarkedForDeletion()
                || PodReconciler.ended(pod) || !(agent.current() instanceof ContainerState.Exited exit)
                || exit.exitCode() == 0 || exit.streak() + 1 < MAX_FAILURES) {
            return Optional.empty();
        }
        for (Container main : pod.getSpec().getContainers()) {
            ContainerHistory history = containers.get(main.getName());
            if (history != null && !runtime.isWaitingForLease(history.current().attempt())) {
                return Optional.empty();
            }
        }
        return Optional.of(new Refusal(SharedAgent.FAILED, "its guard has failed " + (exit.streak() + 1)
                + " times before the program started, last with exit code " + exit.exitCode()
                + lastWords(exit.attempt(), runtime)));
    }

    /** The last line of its log that is no part of a stack trace. */
    private static String lastWords(Attempt agent, ContainerRuntime runtime) {
        String quote = "";
        try (InputStream output = runtime.log(agent, LogOptions.ALL.lastLines(LOG_LINES))
                .orElseGet(InputStream::nullInputStream)) {
            for (String line : new String(output.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                if (!line.isBlank() && !Character.isWhitespace(line.charAt(0))) {
                    quote = ": " + line.substring(0, Math.min(line.length(), MAX_QUOTE));
                }
            }
        } catch (IOException e) {
            log.warn("cannot read the log of {}: {}", agent, e.toString());
        }
        return quote;
    }
}
