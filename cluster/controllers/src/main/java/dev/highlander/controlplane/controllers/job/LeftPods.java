package dev.highlander.controlplane.controllers.job;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Removes the tracking finalizer from orphaned pods and from the pods of deleted or finished Jobs, which it would
 * otherwise keep forever.
 */
public final class LeftPods implements ControlLoop {
    private static final int WORKERS = 8;

    private final ClusterView view;
    private final Informer<Job> jobs;
    private final Informer<Pod> pods;
    private final TrackingFinalizer finalizer;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public LeftPods(ClusterView view) {
        this.view = view;
        this.jobs = view.all(Job.class);
        this.pods = view.all(Pod.class);
        this.finalizer = new TrackingFinalizer(new ApiRequests(view.client()));
        this.controller = Controller.named("job-left-pods").reconciler(this::reconcile).workers(WORKERS)
                .time(view.time()).build();
        pods.feed(pod -> left(pod) ? List.of(NamespacedName.of(pod)) : List.of(), controller::enqueue);
        jobs.feed(this::podsOf, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    /**
     * Returns the tracked pods of a deleted or finished Job. The cache is updated before handlers run, so it already
     * shows a deletion.
     */
    private List<NamespacedName> podsOf(Job job) {
        return settles(jobs.get(NamespacedName.of(job).toString()), job.getMetadata().getUid())
                ? List.of()
                : view.controlledBy(Pod.class, job).stream().filter(JobPodMetadata::tracked).map(NamespacedName::of)
                        .toList();
    }

    private Outcome reconcile(NamespacedName name) {
        Pod pod = pods.get(name.toString());
        if (pod == null || !left(pod)) {
            return Outcome.done();
        }
        OwnerReference owner = ClusterView.controllerOf(pod);
        if (owner != null && jobs.get(ownerOf(pod, owner)) == null) {
            // A Job that another controller manages may be too new to be in the cache.
            Job job = view.client().resources(Job.class).inNamespace(name.namespace()).withName(owner.getName()).get();
            if (settles(job, owner.getUid())) {
                return Outcome.done();
            }
        }
        // A concurrent adoption causes a conflict, and the retry sees the new owner.
        finalizer.removeIfUnchanged(pod);
        return Outcome.done();
    }

    /** Whether the pod has the finalizer but no known Job that will remove it. */
    private boolean left(Pod pod) {
        if (!JobPodMetadata.tracked(pod)) {
            return false;
        }
        OwnerReference owner = ClusterView.controllerOf(pod);
        return owner == null || (owner.getKind().equals("Job") && owner.getApiVersion().equals("batch/v1")
                && !settles(jobs.get(ownerOf(pod, owner)), owner.getUid()));
    }

    private static String ownerOf(Pod pod, OwnerReference owner) {
        return NamespacedName.of(pod.getMetadata().getNamespace(), owner.getName()).toString();
    }

    /**
     * Whether the Job has this UID and is unfinished or externally managed, so that its controller will remove the
     * finalizers.
     */
    private static boolean settles(@Nullable Job job, String uid) {
        return job != null && job.getMetadata().getUid().equals(uid)
                && (JobController.managedElsewhere(job) || JobConditions.conclusion(job) == null);
    }
}
