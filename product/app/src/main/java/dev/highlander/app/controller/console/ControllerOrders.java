package dev.highlander.app.controller.console;

import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.controller.WorkloadController;
import dev.highlander.workloads.report.logs.WorkloadLogs;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Forwards the console's workload commands to the workload controller. */
public final class ControllerOrders implements WorkloadControl {
    private final WorkloadController workloads;
    private final String author;

    /** The controller may be the leader or a standby. */
    public ControllerOrders(WorkloadController workloads) {
        this(workloads, "");
    }

    private ControllerOrders(WorkloadController workloads, String author) {
        this.workloads = workloads;
        this.author = author;
    }

    @Override
    public WorkloadControl by(String author) {
        return new ControllerOrders(workloads, author);
    }

    @Override
    public String carryOut(Order order, Name workload) {
        WorkloadKey key = key(workload);
        return refusing(() -> switch (order) {
            case SUSPEND -> workloads.orders().by(author).suspend(key);
            case RESUME -> workloads.orders().by(author).resume(key);
            case RESTART -> workloads.orders().by(author).restart(key);
            case RUN -> workloads.orders().by(author).run(key);
        });
    }

    @Override
    public String signal(Name workload, String signal) {
        return refusing(() -> workloads.orders().by(author).signal(key(workload), signal));
    }

    @Override
    public String backfill(Name workload, Instant from, Instant to, boolean force) {
        return refusing(() -> workloads.orders().by(author).backfill(key(workload), from, to, force));
    }

    @Override
    public String cancelBackfill(Name workload) {
        return refusing(() -> workloads.orders().by(author).cancelBackfill(key(workload)));
    }

    @Override
    public String switchover(Name workload, Optional<String> successor) {
        return refusing(() -> workloads.orders().by(author).switchover(key(workload), successor));
    }

    @Override
    public String pause(Optional<Name> workload, String reason) {
        return refusing(() -> workload.isPresent()
                ? workloads.orders().by(author).pause(key(workload.get()), reason)
                : workloads.orders().by(author).pauseTenant(reason));
    }

    @Override
    public String unpause(Optional<Name> workload) {
        return refusing(() -> workload.isPresent()
                ? workloads.orders().by(author).unpause(key(workload.get()))
                : workloads.orders().by(author).unpauseTenant());
    }

    @Override
    public Object rollout(Name workload) {
        return workloads.queries().progress(key(workload)).rollout();
    }

    @Override
    public Map<String, Object> expectedOutage(Name workload) {
        return workloads.queries().expectedOutage(key(workload));
    }

    @Override
    public Map<String, Object> nodeLoss(String node) {
        try {
            return workloads.queries().nodeLoss(node);
        } catch (KubernetesClientException e) {
            return Map.of("nodes", List.of(), "problem", "The cluster cannot be read: " + ApiErrors.message(e));
        }
    }

    @Override
    public Log log(Name workload, LogPart part) {
        return refusing(() -> {
            try {
                return view(workloads.logs().open(key(workload), part(part)));
            } catch (KubernetesClientException e) {
                if (e.getCode() < 500) {
                    throw e;
                }
                // The API server has responded, but the node that has the log has not.
                throw new RefusedException("the machine that has the log does not respond: " + ApiErrors.message(e));
            }
        });
    }

    @Override
    public Map<String, Object> archivedLogs(Name workload, Optional<String> run, Optional<Instant> until) {
        return workloads.logs().listArchived(key(workload), run, until);
    }

    @Override
    public Log archivedLog(Name workload, String server, String id, Optional<Integer> page) {
        return refusing(() -> view(workloads.logs().openArchived(key(workload), server, id, page)));
    }

    @Override
    public Map<String, Object> archivedLogsSince(Name workload, Optional<String> run, Instant since) {
        return workloads.logs().listArchivedSince(key(workload), run, since);
    }

    @Override
    public Log archivedLogSince(Name workload, String server, String id, Instant since) {
        return refusing(() -> view(workloads.logs().openArchivedSince(key(workload), server, id, since)));
    }

    @Override
    public Log runLog(Name workload, String run, Optional<Integer> attempt, LogPart part) {
        return refusing(() -> view(workloads.logs().open(cronJob(workload), run, attempt, part(part))));
    }

    @Override
    public StartedRun startRun(Name workload) {
        return startRun(workload, Map.of());
    }

    @Override
    public StartedRun startRun(Name workload, Map<String, String> parameters) {
        String run = refusing(() -> workloads.orders().by(author).startRun(key(workload), parameters));
        return new StartedRun(run, key(workload) + " runs now, as job " + run);
    }

    @Override
    public String stop(Name workload, Optional<String> run) {
        return refusing(() -> workloads.orders().by(author).stop(key(workload), run));
    }

    @Override
    public List<Object> runs(Name workload, Optional<String> name) {
        return refusing(() -> workloads.queries().shownRuns(cronJob(workload))).stream()
                .filter(run -> name.map(run.name()::equals).orElse(true))
                .<Object>map(run -> run
                        .withAttempts(run.attempts().stream().map(attempt -> attempt.withOutput("")).toList()))
                .toList();
    }

    private WorkloadKey cronJob(Name workload) {
        WorkloadKey key = key(workload);
        boolean isKnown = workloads.queries().reports(key.name()).stream().anyMatch(report -> report.key().equals(key))
                || workloads.queries().removedJobReports(key.name()).stream()
                        .anyMatch(report -> report.key().equals(key));
        if (key.kind() != WorkloadKind.CRON_JOB || !isKnown) {
            throw new RefusedException(
                    key + " has no history of runs, which only declared cron jobs have; `highlander describe "
                            + key.name() + "` shows its starts and exits");
        }
        return key;
    }

    private static WorkloadLogs.Part part(LogPart part) {
        return new WorkloadLogs.Part(part.pod(), part.container(), part.previous(), part.tail(), part.last(),
                part.since(), part.timestamps(), part.until(), part.allAttempts());
    }

    private static Log view(WorkloadLogs.Log log) {
        return new Log(log.pod(), log.pods(), log.text(), log.role());
    }

    /** Turns an error response of the cluster into a refusal with the same message. Connection errors propagate. */
    private static <T> T refusing(Supplier<T> asked) {
        try {
            return asked.get();
        } catch (OrderRefusedException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        } catch (KubernetesClientException e) {
            if (e.getCode() >= 500) {
                throw new RefusedException("the request failed in the API server: " + ApiErrors.message(e)
                        + "; before you repeat a command, check whether it took effect");
            }
            if (e.getCode() >= 400) {
                throw new RefusedException("the API server rejected the request: " + ApiErrors.message(e));
            }
            throw e;
        }
    }

    private static WorkloadKey key(Name workload) {
        return new WorkloadKey(Arrays.stream(WorkloadKind.values())
                .filter(kind -> kind.type().equals(workload.kind().type())).findFirst().orElseThrow(),
                workload.namespace(), workload.name());
    }
}
