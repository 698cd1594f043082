package dev.highlander.controlplane.controllers.job;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes jobs, and their pods before them, {@code ttlSecondsAfterFinished} after they were over. */
public final class ExpiredJobs implements ControlLoop {
    private static final Logger log = LoggerFactory.getLogger(ExpiredJobs.class);
    private static final int WORKERS = 4;

    private final ClusterView view;
    private final Informer<Job> jobs;
    private final Controller<NamespacedName> controller;

    /** Wires the controller; nothing happens before {@link #start}. */
    public ExpiredJobs(ClusterView view) {
        this.view = view;
        this.jobs = view.all(Job.class);
        this.controller = Controller.named("ttl-after-finished").reconciler(this::reconcile).workers(WORKERS)
                .time(view.time()).build();
        jobs.feed(job -> end(job) == null ? List.<NamespacedName>of() : List.of(NamespacedName.of(job)),
                controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private Outcome reconcile(NamespacedName name) {
        Job job = jobs.get(name.toString());
        Instant end = job == null ? null : end(job);
        if (job == null || end == null) {
            return Outcome.done();
        }
        Duration left = Duration.between(view.clock().instant(), end);
        if (left.isPositive()) {
            return Outcome.again(left);
        }
        delete(name, job);
        return Outcome.done();
    }

    /** When a job is to go; null while it is not over, without a wish for that, and when it is going already. */
    static @Nullable Instant end(Job job) {
        JobCondition conclusion = JobConditions.conclusion(job);
        Integer seconds = job.getSpec().getTtlSecondsAfterFinished();
        return conclusion == null || seconds == null || job.getMetadata().getDeletionTimestamp() != null
                || conclusion.getLastTransitionTime() == null
                        ? null
                        : Instant.parse(conclusion.getLastTransitionTime()).plusSeconds(seconds);
    }

    /** Only the version that was looked at: somebody may just have given it more time. */
    private void delete(NamespacedName name, Job job) {
        try {
            view.client().raw("/apis/batch/v1/namespaces/" + name.namespace() + "/jobs/" + name.name(), "DELETE",
                    new DeleteOptionsBuilder().withPropagationPolicy("Foreground").withNewPreconditions()
                            .withUid(job.getMetadata().getUid())
                            .withResourceVersion(job.getMetadata().getResourceVersion()).endPreconditions().build());
            log.info("job={} uid={} deleted {} s after it was over", name, job.getMetadata().getUid(),
                    job.getSpec().getTtlSecondsAfterFinished());
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }
}
