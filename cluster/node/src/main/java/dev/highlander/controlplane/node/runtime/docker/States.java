package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.command.InspectContainerResponse;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerState;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts Docker's inspect response to a {@link ContainerState}. Pure. */
final class States {
    private static final int START_ERROR = 128;

    private States() {}

    static ContainerState of(InspectContainerResponse container) {
        Map<String, String> labels = Objects.requireNonNullElse(container.getConfig().getLabels(), Map.of());
        Attempt attempt = Labels.attempt(labels);
        int streak = Integer.parseInt(labels.getOrDefault(Labels.STREAK, "0"));
        InspectContainerResponse.ContainerState state = container.getState();
        String error = state.getError() == null ? "" : state.getError();
        return switch (String.valueOf(state.getStatus())) {
            // A container that the engine could not start stays "created", with the reason beside it.
            case "created" -> error.isEmpty()
                    ? new ContainerState.Creating(attempt, streak)
                    : new ContainerState.Exited(attempt, streak, container.getId(), time(container.getCreated()),
                            time(container.getCreated()), START_ERROR, "StartError", error);
            case "exited", "dead" -> {
                int code = state.getExitCodeLong() == null ? 0 : state.getExitCodeLong().intValue();
                boolean memory = Boolean.TRUE.equals(state.getOOMKilled());
                Instant started = time(state.getStartedAt());
                Instant finished = time(state.getFinishedAt());
                // Docker records the start late, so a short-lived container can appear to finish before it started.
                yield new ContainerState.Exited(attempt, streak, container.getId(), started,
                        finished.isBefore(started) ? started : finished, code,
                        memory ? "OOMKilled" : code == 0 ? "Completed" : "Error",
                        error);
            }
            default -> new ContainerState.Running(attempt, streak, container.getId(), time(state.getStartedAt()));
        };
    }

    private static Instant time(@Nullable String text) {
        try {
            return text == null || text.isEmpty() ? Instant.EPOCH : Instant.parse(text);
        } catch (DateTimeException _) {
            return Instant.EPOCH;
        }
    }
}
