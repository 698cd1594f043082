package dev.highlander.controlplane.controllers.job;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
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
 * Lets pods go that no job will settle any more: those of a job that is deleted or over, and those that were taken from theirs. Their finalizer
 * would keep them for ever.
 */
public final class LeftPods implements ControlLoop {
    private static final int WORKERS = 8;

    private final ClusterView view;
    private final Informer<Job> jobs;
    private final Informer<Pod> pods;
    private final TrackingFinalizer finalizer;
    private final Controller<NamespacedName> controller;

    /** Wires the controller; nothing happens before {@link #start}. */
    public LeftPods(ClusterView view) {
        this.view = view;
        this.jobs = view.all(Job.class);
        this.pods = view.all(Pod.class);
        this.finalizer = new TrackingFinalizer(view.client());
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

    /** The pods of a job that is gone, as the copy shows before anybody hears of it, or over; none while there is somebody to settle them. */
    private List<NamespacedName> podsOf(Job job) {
        return settles(jobs.get(NamespacedName.of(job).toString()), job.getMetadata().getUid())
                ? List.of()
                : view.controlledBy(Pod.class, job).stream().filter(JobMarks::tracked).map(NamespacedName::of).toList();
    }

    private Outcome reconcile(NamespacedName name) {
        Pod pod = pods.get(name.toString());
        if (pod == null || !left(pod)) {
            return Outcome.done();
        }
        OwnerReference owner = ClusterView.controllerOf(pod);
        if (owner != null && jobs.get(ownerOf(pod, owner)) == null) {
            // A job that another controller manages may be so young that the copy does not show it yet.
            Job job = view.client().resources(Job.class).inNamespace(name.namespace()).withName(owner.getName()).get();
            if (settles(job, owner.getUid())) {
                return Outcome.done();
            }
        }
        // Who adopts it meanwhile puts the finalizer on again: then this version is not the newest, and the next turn sees it.
        finalizer.removeIfUnchanged(pod);
        return Outcome.done();
    }

    /** Whether a pod bears the finalizer, and no job is known that will take it off. */
    private boolean left(Pod pod) {
        if (!JobMarks.tracked(pod)) {
            return false;
        }
        OwnerReference owner = ClusterView.controllerOf(pod);
        return owner == null || (owner.getKind().equals("Job") && owner.getApiVersion().equals("batch/v1")
                && !settles(jobs.get(ownerOf(pod, owner)), owner.getUid()));
    }

    private static String ownerOf(Pod pod, OwnerReference owner) {
        return NamespacedName.of(pod.getMetadata().getNamespace(), owner.getName()).toString();
    }

    /** Whether that is the job of that uid, and it, or the controller that manages it, has yet to settle its pods. */
    private static boolean settles(@Nullable Job job, String uid) {
        return job != null && job.getMetadata().getUid().equals(uid)
                && (JobController.managedElsewhere(job) || JobConditions.conclusion(job) == null);
    }
}
