package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Claims;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.controlplane.controllers.owned.Pace;
import dev.highlander.controlplane.controllers.owned.PodWriter;
import dev.highlander.controlplane.controllers.owned.SlowStart;
import dev.highlander.host.HostProgram;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.internal.Deadlines;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The Job controller: runs a Job's pods until it completes or fails.
 *
 * <p>A reconciliation waits until the caches reflect all earlier writes, then applies a {@link JobPlan}. The informers
 * must be started after any previous Job controller has stopped, or they could miss its last writes.
 */
public final class JobController implements ControlLoop {
    private static final int WORKERS = 16;
    /** How long nodes get after a restart to report what happened meanwhile. */
    private static final Duration NODE_REPORTS = Duration.ofSeconds(20);
    /** Whoever creates a Job suspended often resumes it at once, and a status write in between would make that conflict. */
    private static final Duration RESUME_WINDOW = Duration.ofMillis(500);
    /** Waits for the watch events of our own writes. The requeue is only a fallback in case they are lost. */
    private static final Outcome AWAIT_EVENTS = Outcome.again(PodWriter.PATIENCE);

    private final ClusterView view;
    private final Informer<Job> jobs;
    private final Events events;
    private final ApiRequests requests;
    private final Claims claims;
    private final PodWriter pods;
    private final TrackingFinalizer finalizer;
    private final Expectations<NamespacedName> statuses;
    private final Pace pace;
    private final RunProgress progress;
    private final Instant startedAt;
    private final long startedAtNanos;
    /** The in-memory state of unfinished Jobs. */
    private final ConcurrentHashMap<NamespacedName, Remembered> memories = new ConcurrentHashMap<>();
    private final Controller<NamespacedName> controller;

    private record Remembered(String uid, JobMemory memory, Deadlines deadlines) {}

    /** Creates the controller without starting it. */
    public JobController(ClusterView view) {
        this.view = view;
        this.startedAt = view.clock().instant();
        this.startedAtNanos = view.time().nanos();
        this.jobs = view.all(Job.class);
        this.events = view.events("job-controller");
        this.requests = new ApiRequests(view.client());
        this.claims = new Claims(view.client(), List.of(JobPodMetadata.TRACKING));
        this.pods = new PodWriter(view, events);
        this.finalizer = new TrackingFinalizer(requests);
        this.statuses = new Expectations<>(name -> jobs.get(name.toString()), jobs::revision, view.time(),
                PodWriter.PATIENCE);
        this.pace = new Pace(view.time());
        this.progress = new RunProgress(view.time());
        this.controller = Controller.named("job").reconciler(this::reconcile).workers(WORKERS).time(view.time())
                .build();
        jobs.feed(job -> List.of(NamespacedName.of(job)), controller::enqueue);
        view.all(Pod.class).feed(Owners.concerned(view, Job.class, JobController::selector), controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    /** Whether {@code spec.managedBy} delegates the Job, including its status, to another controller. */
    static boolean managedElsewhere(Job job) {
        String manager = job.getSpec().getManagedBy();
        return manager != null && !manager.equals("kubernetes.io/job-controller");
    }

    private static LabelQuery selector(Job job) {
        return managedElsewhere(job) ? LabelQuery.NOTHING : LabelQuery.of(job.getSpec().getSelector());
    }

    private Outcome reconcile(NamespacedName name) throws InterruptedException {
        Job job = jobs.get(name.toString());
        if (job == null || managedElsewhere(job) || JobConditions.conclusion(job) != null) {
            pods.forget(name);
            statuses.forget(name);
            pace.forget(name);
            progress.forget(name);
            memories.remove(name);
            return Outcome.done();
        }
        if (!pods.upToDate(name) || !statuses.met(name)) {
            return AWAIT_EVENTS;
        }
        if (isCreatedSuspended(job) && !memories.containsKey(name)) {
            remember(name, recall(name, job), JobMemory.NONE);
            return Outcome.again(RESUME_WINDOW);
        }
        Duration rest = pace.rest(name);
        return rest == null ? turn(name, job) : Outcome.again(rest);
    }

    private static boolean isCreatedSuspended(Job job) {
        return Boolean.TRUE.equals(job.getSpec().getSuspend()) && Objects.equals(job.getMetadata().getGeneration(), 1L);
    }

    private Outcome turn(NamespacedName name, Job job) throws InterruptedException {
        List<Pod> own = claims.claim(job, selector(job), view.candidates(Pod.class, job));
        Remembered known = recall(name, job);
        JobMemory memory = known.memory;
        JobSnapshot snapshot = new JobSnapshot(job, own, memory, view.clock().instant(), known.deadlines);
        if (awaitsNodes(snapshot)) {
            return Outcome.again(Duration.between(snapshot.now(), endOfNodeReports(snapshot.now())));
        }
        JobPlan plan = JobPlan.of(snapshot);
        KubernetesClientException refusal = changePods(snapshot, plan.podChanges());
        if (refusal != null) {
            plan = JobPlan.withoutPodChanges(snapshot);
        }
        List<JobPod> released = plan.released();
        SlowStart.together(released.size(), number -> finalizer.remove(released.get(number).pod()));
        // Remember this before the status write, whose outcome may be unknown.
        memory = memory.released(snapshot, plan);
        remember(name, known, memory);
        Duration delay = refusal == null && released.isEmpty() ? progress.delay(job, plan.status()) : Duration.ZERO;
        if (delay.isPositive()) {
            return Outcome.again(plan.again() == null || delay.compareTo(plan.again()) < 0 ? delay : plan.again());
        }
        report(name, snapshot, plan.status());
        progress.forget(name);
        remember(name, known, memory.reported(snapshot));
        if (refusal != null && !PodWriter.isLeaving(refusal)) {
            // Retried with backoff.
            throw refusal;
        }
        pace.looked(name, own.size());
        return plan.again() == null ? Outcome.done() : Outcome.again(plan.again());
    }

    /** If a deadline passed while this controller was down, a pod that looks active may have ended in time. Deleting it now would lose its result and log. */
    private boolean awaitsNodes(JobSnapshot snapshot) {
        Duration left = JobOutcome.timeLeft(snapshot);
        return left != null && !left.isPositive() && !snapshot.active().isEmpty()
                && snapshot.now().isBefore(endOfNodeReports(snapshot.now()))
                && snapshot.status().getStartTime() != null
                && Instant.parse(snapshot.status().getStartTime()).plusSeconds(1).isBefore(startedAt);
    }

    /** By either clock, so that setting the time of day back does not prolong the wait. */
    private Instant endOfNodeReports(Instant now) {
        Duration left = NODE_REPORTS.minus(view.time().since(startedAtNanos));
        return Collections.min(List.of(startedAt.plus(NODE_REPORTS), now.plus(left)));
    }

    /** Creates and deletes pods. Returns the API error, or null. */
    private @Nullable KubernetesClientException changePods(JobSnapshot snapshot, PodChanges podChanges)
            throws InterruptedException {
        Job job = snapshot.job();
        try {
            pods.deleteAll(job, podChanges.dismissed().stream().map(JobPod::pod).toList());
            List<JobPod> surplus = podChanges.surplus();
            SlowStart.together(surplus.size(), number -> {
                Pod pod = surplus.get(number).pod();
                // Conflicts if the pod has just finished, because its result must then be counted.
                finalizer.removeIfUnchanged(pod);
                pods.delete(job, pod);
            });
            List<Integer> created = podChanges.created();
            pods.createAll(job, created.size(), number -> JobPods.create(snapshot, created.get(number)));
            return null;
        } catch (KubernetesClientException e) {
            return e;
        }
    }

    private void report(NamespacedName name, JobSnapshot snapshot, JobStatus status) {
        if (status.equals(snapshot.status())) {
            return;
        }
        Job job = snapshot.job();
        String path = "/apis/batch/v1/namespaces/" + job.getMetadata().getNamespace() + "/jobs/"
                + job.getMetadata().getName();
        boolean isRun = HostProgram.isRun(job);
        // The API server ignores the spec here, and that of a run is most of the request.
        statuses.written(name, name, requests.replace(path + "/status",
                new Job(job.getApiVersion(), job.getKind(), job.getMetadata(), isRun ? null : job.getSpec(), status)));
        List<JobEvent> changes = JobEvent.between(snapshot.status(), status, snapshot.settings());
        for (JobEvent news : isRun ? JobEvent.forHostRun(changes) : changes) {
            events.record(job, null, news.type(), news.reason(), news.message());
        }
    }

    /** Returns the Job's in-memory state. A recreated Job starts with none. */
    private Remembered recall(NamespacedName name, Job job) {
        String uid = requireNonNullElse(job.getMetadata().getUid(), "");
        Remembered known = memories.get(name);
        return known != null && known.uid.equals(uid)
                ? known
                : new Remembered(uid, JobMemory.NONE, Deadlines.monotonic(view.time()));
    }

    private void remember(NamespacedName name, Remembered known, JobMemory memory) {
        memories.put(name, new Remembered(known.uid, memory, known.deadlines));
    }
}
