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

/** The TTL-after-finished controller: deletes a finished Job, its pods first, after {@code ttlSecondsAfterFinished}. */
public final class ExpiredJobs implements ControlLoop {
    private static final Logger log = LoggerFactory.getLogger(ExpiredJobs.class);
    private static final int WORKERS = 4;

    private final ClusterView view;
    private final Informer<Job> jobs;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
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

    /** Returns when a Job expires; null if it is unfinished, has no TTL, or is already being deleted. */
    static @Nullable Instant end(Job job) {
        JobCondition conclusion = JobConditions.conclusion(job);
        Integer seconds = job.getSpec().getTtlSecondsAfterFinished();
        return conclusion == null || seconds == null || job.getMetadata().getDeletionTimestamp() != null
                || conclusion.getLastTransitionTime() == null
                        ? null
                        : Instant.parse(conclusion.getLastTransitionTime()).plusSeconds(seconds);
    }

    /** Deletes only the observed version, because the TTL may have just been extended. */
    private void delete(NamespacedName name, Job job) {
        try {
            view.client().raw("/apis/batch/v1/namespaces/" + name.namespace() + "/jobs/" + name.name(), "DELETE",
                    new DeleteOptionsBuilder().withPropagationPolicy("Foreground").withNewPreconditions()
                            .withUid(job.getMetadata().getUid())
                            .withResourceVersion(job.getMetadata().getResourceVersion()).endPreconditions().build());
            log.info("job={} uid={} deleted {} s after it finished", name, job.getMetadata().getUid(),
                    job.getSpec().getTtlSecondsAfterFinished());
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }
}
