package dev.highlander.workloads.cron.rules;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.PodNotice;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;

/** A pod of a {@link CronModel} as its server has it. The leader learns only what the server reports, which may be late or never. */
final class ModelPod {
    enum Program {
        PENDING, UNPULLABLE, RUNNING, SUCCEEDED, KILLED
    }

    final Job job;
    final Pod pod;
    Program program = Program.PENDING;
    private final CronModel model;
    private String exitTime = "";

    /** A new pod, which has no server yet. */
    ModelPod(CronModel model, Job job) {
        this.model = model;
        this.job = job;
        this.pod = model.start(job);
        pod.getMetadata().setCreationTimestamp(model.now.toString());
        pod.getSpec().setNodeName(null);
        pod.setStatus(new PodStatusBuilder().withPhase("Pending").build());
    }

    ModelPod bind() {
        pod.getSpec().setNodeName("one");
        return this;
    }

    boolean isBound() {
        return pod.getSpec().getNodeName() != null;
    }

    boolean hasEnded() {
        return new PodFacts(pod).ended();
    }

    /** Changes the program's state without a report. */
    ModelPod becomes(Program next) {
        program = next;
        exitTime = model.now.toString();
        return this;
    }

    /** The server writes the status. After a deletion, it first stops the program, and then removes the pod. */
    void report() {
        boolean deleted = pod.isMarkedForDeletion();
        if (deleted && program == Program.RUNNING) {
            becomes(Program.KILLED);
        }
        ContainerStateBuilder main = new ContainerStateBuilder();
        ContainerState state = switch (program) {
            case PENDING -> main.withNewWaiting("", "ContainerCreating").build();
            case UNPULLABLE -> main.withNewWaiting("", "ImagePullBackOff").build();
            case RUNNING -> main.withNewRunning(exitTime).build();
            case SUCCEEDED, KILLED -> main.withNewTerminated().withExitCode(program == Program.KILLED ? 143 : 0)
                    .withStartedAt(exitTime).withFinishedAt(exitTime).endTerminated().build();
        };
        String phase = switch (program) {
            case PENDING, UNPULLABLE -> deleted ? "Failed" : "Pending";
            case RUNNING -> "Running";
            case SUCCEEDED -> "Succeeded";
            case KILLED -> "Failed";
        };
        pod.setStatus(new PodStatusBuilder().withPhase(phase)
                .withContainerStatuses(new ContainerStatusBuilder().withName("main").withState(state).build())
                .addNewCondition().withType("ContainersReady").withStatus(phase.equals("Running") ? "True" : "False")
                .endCondition().build());
        if (deleted && state.getWaiting() != null) {
            PodNotice.NEVER_STARTED.set(pod.getStatus(), "confirmed");
        }
        if (hasEnded()) {
            count();
        }
    }

    /** The garbage collector fails a pod whose server is gone for good, or that never had one. */
    void collect() {
        pod.getStatus().setPhase("Failed");
        pod.getMetadata().setDeletionTimestamp(
                requireNonNullElse(pod.getMetadata().getDeletionTimestamp(), model.now.toString()));
        count();
    }

    /** As the Job controller does, which knows nothing of the cause. */
    private void count() {
        JobStatusBuilder status = new JobStatusBuilder(job.getStatus());
        int failed = requireNonNullElse(status.getFailed(), 0) + 1;
        if (new PodFacts(pod).phase().equals("Succeeded")) {
            job.setStatus(status.withSucceeded(1).build());
            model.addCondition(job, "Complete", "");
        } else {
            job.setStatus(status.withFailed(failed).build());
            if (failed > new Run(job).backoffLimit()) {
                model.addCondition(job, "Failed", "BackoffLimitExceeded");
            }
        }
        model.pods.remove(pod);
        model.removedPods.add(pod);
    }
}
