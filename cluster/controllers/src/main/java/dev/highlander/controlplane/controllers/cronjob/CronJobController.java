package dev.highlander.controlplane.controllers.cronjob;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.controlplane.controllers.owned.PodWriter;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/** The CronJob controller: creates Jobs when they are due, and deletes those beyond the history limits. */
public final class CronJobController implements ControlLoop {
    private static final int WORKERS = 8;
    /** Waits for the watch events of our own writes. The requeue is only a fallback in case they are lost. */
    private static final Outcome AWAIT_EVENTS = Outcome.again(PodWriter.PATIENCE);
    /** Bounds how late a Job can be after a clock step or a machine suspend. */
    private static final Duration LONGEST_SLEEP = Duration.ofMinutes(5);

    private final ClusterView view;
    private final ZoneId zone;
    private final Informer<CronJob> cronJobs;
    private final Events events;
    private final Expectations<NamespacedName> jobs;
    private final Expectations<NamespacedName> statuses;
    /** The events of each CronJob's last reconciliation, for deduplication. */
    private final ConcurrentHashMap<NamespacedName, List<CronEvent>> told = new ConcurrentHashMap<>();
    private final Controller<NamespacedName> controller;

    /**
     * Creates the controller without starting it.
     *
     * @param zone the default time zone of schedules
     */
    public CronJobController(ClusterView view, ZoneId zone) {
        this.view = view;
        this.zone = zone;
        this.cronJobs = view.all(CronJob.class);
        this.events = view.events("cronjob-controller");
        Informer<Job> seen = view.all(Job.class);
        this.jobs = new Expectations<>(name -> seen.get(name.toString()), seen::revision, view.time(),
                PodWriter.PATIENCE);
        this.statuses = new Expectations<>(name -> cronJobs.get(name.toString()), cronJobs::revision, view.time(),
                PodWriter.PATIENCE);
        this.controller = Controller.named("cronjob").reconciler(this::reconcile).workers(WORKERS).time(view.time())
                .build();
        cronJobs.feed(cronJob -> List.of(NamespacedName.of(cronJob)), controller::enqueue);
        seen.feed(job -> Owners.nameOf("CronJob", job), controller::enqueue);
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
        CronJob cronJob = cronJobs.get(name.toString());
        if (cronJob == null) {
            jobs.forget(name);
            statuses.forget(name);
            told.remove(name);
            return Outcome.done();
        }
        if (!jobs.met(name) || !statuses.met(name)) {
            return AWAIT_EVENTS;
        }
        CronPlan plan = CronPlan.of(cronJob, jobsOf(cronJob), view.clock().instant(), zone);
        tell(name, cronJob, plan.news());
        plan.deleted().forEach(job -> delete(name, cronJob, job));
        KubernetesClientException refusal = null;
        CronJobStatus status = plan.status();
        if (plan.due() != null) {
            try {
                status = CronPlan.with(status, create(name, cronJob, plan.due()), plan.due());
            } catch (KubernetesClientException e) {
                refusal = e;
            }
        }
        if (!status.equals(requireNonNullElse(cronJob.getStatus(), new CronJobStatus()))) {
            statuses.written(name, view.client()
                    .resource(new CronJobBuilder(cronJob).withStatus(status).build()).updateStatus());
        }
        if (refusal != null && !PodWriter.isLeaving(refusal)) {
            // Retried with backoff.
            throw refusal;
        }
        Duration left = plan.left(view.clock().instant());
        return left == null ? Outcome.done() : Outcome.again(left.compareTo(LONGEST_SLEEP) < 0 ? left : LONGEST_SLEEP);
    }

    /** Returns the CronJob's Jobs. An active Job that is missing from the cache is read from the API server. */
    private List<Job> jobsOf(CronJob cronJob) {
        List<Job> found = new ArrayList<>(view.controlledBy(Job.class, cronJob));
        List<ObjectReference> active = cronJob.getStatus() == null ? List.of() : cronJob.getStatus().getActive();
        for (ObjectReference reference : requireNonNullElse(active, List.<ObjectReference>of())) {
            if (found.stream().noneMatch(job -> job.getMetadata().getUid().equals(reference.getUid()))) {
                Job job = view.client().resources(Job.class).inNamespace(cronJob.getMetadata().getNamespace())
                        .withName(reference.getName()).get();
                if (job != null && job.getMetadata().getUid().equals(reference.getUid())) {
                    found.add(job);
                }
            }
        }
        return found;
    }

    private void tell(NamespacedName name, CronJob cronJob, List<CronEvent> news) {
        List<CronEvent> before = requireNonNullElse(told.put(name, news), List.of());
        news.stream().filter(one -> !before.contains(one)).forEach(one -> events.record(cronJob, null,
                one.reason().type(), one.reason().word(), one.message()));
    }

    /**
     * Creates the Job for a scheduled time.
     *
     * @throws KubernetesClientException if it is rejected; on a 409, a later reconciliation finds the Job if it is ours
     */
    private Job create(NamespacedName name, CronJob cronJob, Instant due) {
        Job created;
        try {
            created = view.client().resource(CronJobs.create(cronJob, due)).create();
        } catch (KubernetesClientException e) {
            if (!PodWriter.isLeaving(e) && e.getCode() != 409) {
                events.warning(cronJob, "FailedCreate", "Error creating job: " + PodWriter.reason(e));
            }
            throw e;
        }
        jobs.written(name, created);
        events.normal(cronJob, "SuccessfulCreate", "Created job " + created.getMetadata().getName());
        return created;
    }

    private void delete(NamespacedName name, CronJob cronJob, Job job) {
        String path = "/apis/batch/v1/namespaces/" + name.namespace() + "/jobs/" + job.getMetadata().getName();
        try {
            view.client().raw(path, "DELETE", new DeleteOptionsBuilder().withPropagationPolicy("Background")
                    .withNewPreconditions().withUid(job.getMetadata().getUid()).endPreconditions().build());
        } catch (KubernetesClientException e) {
            if (e.getCode() == 404 || e.getCode() == 409) {
                return;
            }
            events.warning(cronJob, "FailedDelete", "Deleted job: " + PodWriter.reason(e));
            throw e;
        }
        jobs.deleted(name, job);
        events.normal(cronJob, "SuccessfulDelete", "Deleted job " + job.getMetadata().getName());
    }
}
