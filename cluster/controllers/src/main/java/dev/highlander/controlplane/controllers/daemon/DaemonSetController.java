package dev.highlander.controlplane.controllers.daemon;

import dev.highlander.controlplane.controllers.daemon.DaemonPlan.Removal;
import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Claims;
import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.controlplane.controllers.owned.Pace;
import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.controlplane.controllers.owned.PodWriter;
import dev.highlander.controlplane.controllers.owned.SlowStart;
import dev.highlander.controlplane.controllers.revision.History;
import dev.highlander.controlplane.controllers.revision.Revisions;
import dev.highlander.controlplane.controllers.revision.Template;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The DaemonSet controller: runs one pod on each eligible node.
 *
 * <p>A reconciliation writes either pods or the status. The pods' watch events trigger the next one, which reports the
 * result.
 */
public final class DaemonSetController implements ControlLoop {
    private static final int WORKERS = 4;
    private static final String COMPONENT = "daemonset-controller";
    private static final int KEPT_REVISIONS = 10;
    /** Waits for the watch events of our own writes. The requeue is only a fallback in case they are lost. */
    private static final Outcome AWAIT_EVENTS = Outcome.again(PodWriter.PATIENCE);

    private final ClusterView view;
    private final Informer<DaemonSet> sets;
    private final Informer<Node> nodes;
    private final Claims ownership;
    private final Events events;
    private final PodWriter pods;
    private final Revisions revisions;
    private final Expectations<NamespacedName> statuses;
    private final FailedPodBackoff failed;
    private final Pace pace;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public DaemonSetController(ClusterView view) {
        this.view = view;
        this.sets = view.all(DaemonSet.class);
        this.nodes = view.all(Node.class);
        this.ownership = new Claims(view.client());
        this.events = view.events(COMPONENT);
        this.pods = new PodWriter(view, events);
        this.revisions = new Revisions(view, DaemonPods.REVISION);
        this.statuses = new Expectations<>(name -> sets.get(name.toString()), sets::revision, view.time(),
                PodWriter.PATIENCE);
        this.failed = new FailedPodBackoff(view.time());
        this.pace = new Pace(view.time());
        this.controller = Controller.named(COMPONENT).reconciler(this::reconcile).workers(WORKERS).time(view.time())
                .build();
        sets.feed(set -> List.of(NamespacedName.of(set)), controller::enqueue);
        view.all(Pod.class).feed(Owners.concerned(view, DaemonSet.class, DaemonSetController::selector),
                controller::enqueue);
        view.all(ControllerRevision.class).feed(revision -> Owners.nameOf("DaemonSet", revision),
                controller::enqueue);
        nodes.feed(_ -> sets.list().stream().map(NamespacedName::of).toList(), controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private Outcome reconcile(NamespacedName name) throws InterruptedException {
        DaemonSet set = sets.get(name.toString());
        if (set == null) {
            pods.forget(name);
            revisions.forget(name);
            statuses.forget(name);
            pace.forget(name);
            return Outcome.done();
        }
        if (set.getMetadata().getDeletionTimestamp() != null) {
            return Outcome.done();
        }
        if (selector(set).requirements().isEmpty()) {
            events.warning(set, "SelectingAll",
                    "This daemon set is selecting all pods. A non-empty selector is required.");
            return Outcome.done();
        }
        if (!pods.upToDate(name) || !revisions.upToDate(name) || !statuses.met(name)) {
            return AWAIT_EVENTS;
        }
        // Pod changes are throttled, but a spec change is handled at once.
        Duration rest = Objects.equals(set.getMetadata().getGeneration(),
                DaemonStatus.known(set).getObservedGeneration()) ? pace.rest(name) : null;
        return rest == null ? turn(name, set) : Outcome.again(rest);
    }

    private Outcome turn(NamespacedName name, DaemonSet set) throws InterruptedException {
        List<Pod> own = ownership.claim(set, selector(set), view.candidates(Pod.class, set));
        History history = revisions.settle(set, selector(set), Template.of(set.getSpec().getTemplate()),
                Counts.of(DaemonStatus.known(set).getCollisionCount()));
        DaemonView seen = DaemonView.of(set, hash(history.latest()), nodes.list(), own, view.clock().instant());
        String uid = set.getMetadata().getUid();
        DaemonPlan plan = DaemonPlan.of(seen, node -> failed.hold(uid, node));
        KubernetesClientException refusal = null;
        if (!plan.isEmpty()) {
            refusal = apply(seen, plan);
            if (refusal == null) {
                return AWAIT_EVENTS;
            }
        }
        report(name, seen, history.collisions());
        if (refusal != null) {
            throw refusal; // retried with backoff
        }
        trim(seen, own, history);
        pace.looked(name, own.size());
        return again(seen, own, plan);
    }

    /** Applies the plan. Returns the API error, or null. */
    private @Nullable KubernetesClientException apply(DaemonView seen, DaemonPlan plan) throws InterruptedException {
        DaemonSet set = seen.set();
        plan.removals().forEach(removal -> tell(set, removal));
        try {
            SlowStart.together(plan.removals().size(), number -> remove(set, plan.removals().get(number)));
            pods.createAll(set, plan.nodes().size(),
                    number -> DaemonPods.pod(set, seen.hash(), plan.nodes().get(number)));
            return null;
        } catch (KubernetesClientException e) {
            return PodWriter.isLeaving(e) ? null : e;
        }
    }

    private void remove(DaemonSet set, Removal removal) {
        if (removal.why() == DaemonPlan.Why.OUTDATED) {
            pods.deleteIfUnchanged(set, removal.pod());
        } else {
            pods.delete(set, removal.pod());
        }
    }

    private void tell(DaemonSet set, Removal removal) {
        String node = DaemonPods.node(removal.pod());
        String which = " daemon pod " + NamespacedName.of(removal.pod()) + " on node " + node;
        switch (removal.why()) {
            case FAILED -> {
                failed.replaced(set.getMetadata().getUid(), node);
                events.warning(set, "FailedDaemonPod", "Found failed" + which + ", will try to kill it");
            }
            case SUCCEEDED -> events.normal(set, "SucceededDaemonPod",
                    "Found succeeded" + which + ", will try to delete it");
            case SURPLUS, OUTDATED -> {
                // The deletion records its own event.
            }
        }
    }

    private void report(NamespacedName name, DaemonView seen, int collisions) {
        DaemonSetStatus status = DaemonStatus.of(seen, collisions);
        if (!status.equals(seen.set().getStatus())) {
            statuses.written(name, view.client()
                    .resource(new DaemonSetBuilder(seen.set()).withStatus(status).build()).updateStatus());
        }
    }

    /** Deletes the oldest revisions beyond revisionHistoryLimit, except those that pods still use. */
    private void trim(DaemonView seen, List<Pod> own, History history) {
        int kept = Objects.requireNonNullElse(seen.set().getSpec().getRevisionHistoryLimit(), KEPT_REVISIONS);
        int surplus = history.earlier().size() - kept;
        if (surplus <= 0) {
            return;
        }
        Set<String> alive = new HashSet<>();
        own.forEach(pod -> alive.add(Objects.requireNonNullElse(pod.getMetadata().getLabels(), Map.<String, String>of())
                .getOrDefault(DaemonPods.REVISION, "")));
        revisions.delete(seen.set(), history.earlier().stream().filter(one -> !alive.contains(hash(one)))
                .limit(surplus).toList());
    }

    /** Requeues for when a pod reaches minReadySeconds or a backoff ends, because neither causes an event. */
    private static Outcome again(DaemonView seen, List<Pod> own, DaemonPlan plan) {
        Stream<Duration> getReady = own.stream()
                .map(pod -> PodStates.untilAvailable(pod, seen.minReady(), seen.now()))
                .filter(Objects::nonNull).filter(Duration::isPositive);
        Optional<Duration> next = Stream.concat(getReady, plan.held().stream()).min(Duration::compareTo);
        return next.map(Outcome::again).orElse(Outcome.done());
    }

    private static LabelQuery selector(DaemonSet set) {
        return LabelQuery.of(set.getSpec().getSelector());
    }

    /** Returns a revision's hash, or its name if it lacks the label, as in old clusters. */
    private static String hash(ControllerRevision revision) {
        return Objects.requireNonNullElse(revision.getMetadata().getLabels(), Map.<String, String>of())
                .getOrDefault(DaemonPods.REVISION, revision.getMetadata().getName());
    }
}
