package dev.highlander.workloads.report.logs;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.report.logs.WorkloadLogs.Log;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for the log of one attempt of a cron job's run.
 *
 * @param archive null if the log is not archived
 */
public record AttemptLogLookup(Attempt attempt, @Nullable HostLogs archive, Supplier<List<Pod>> pods, RunLogs history,
        BooleanSupplier isHostProgram, LogReader reader) implements LogLookup {
    private static final Logger log = LoggerFactory.getLogger(WorkloadLogs.class);

    @Override
    public Optional<Log> openFromArchive() {
        return archive == null ? Optional.empty() : archive.ofAttempt(attempt, this::readKeptOutput);
    }

    @Override
    public Optional<Log> openFromPod() {
        Pod pod = findPod();
        if (pod == null) {
            return Optional.empty();
        }
        try {
            InputStream text = reader.readContainer(pod, attempt.container(), Attempts.hasPreviousLog(pod, attempt));
            return Optional.of(new Log(attempt.pod(), 1, text));
        } catch (KubernetesClientException e) {
            if (!attempt.result().hasEnded() || reader.part().container().isPresent()) {
                throw e;
            }
            log.debug("using the kept output pod={} error=\"{}\"", attempt.pod(), e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public Optional<Log> openFromHistory() {
        String container = reader.part().container().orElse(attempt.container());
        if (!container.equals(attempt.container())) {
            return Optional.empty();
        }
        try {
            return Optional.of(readKeptOutput());
        } catch (OrderRefusedException e) {
            if (isHostProgram.getAsBoolean()) {
                throw new OrderRefusedException("the attempt of " + attempt.startedAt()
                        + " has no log: it printed nothing, or its log has been deleted");
            }
            throw e;
        }
    }

    @Override
    public String explainMissingLog() {
        return "pod " + attempt.pod() + " is gone, and only the output of its container " + attempt.container()
                + " was kept";
    }

    private @Nullable Pod findPod() {
        for (Pod pod : pods.get()) {
            List<Attempt> attempts = Attempts.of(pod, Optional.empty());
            boolean ranAttempt = attempts.stream().anyMatch(each -> each.id().equals(attempt.id()));
            if (ranAttempt && (!attempt.result().hasEnded() || !pod.isMarkedForDeletion())) {
                return pod;
            }
        }
        return null;
    }

    private Log readKeptOutput() {
        String output = history.keptOutput(attempt);
        return new Log(attempt.pod(), 1, reader.readSaved(output, List.of()));
    }
}
