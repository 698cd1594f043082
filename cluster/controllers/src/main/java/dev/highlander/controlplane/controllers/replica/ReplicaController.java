package dev.highlander.controlplane.controllers.replica;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Claims;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.controlplane.controllers.owned.Pace;
import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.controlplane.controllers.owned.PodWriter;
import dev.highlander.controlplane.controllers.replica.ReplicaDecisions.Step;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The controller for ReplicaSets and ReplicationControllers: maintains the desired number of pods.
 *
 * <p>A reconciliation changes either pods or the status, and the pods' watch events trigger the next one. A status with
 * the current {@code observedGeneration} therefore counts the pods after that generation's scaling.
 *
 * @param <T> the owner's kind
 */
public final class ReplicaController<T extends HasMetadata> implements ControlLoop {
    private static final int WORKERS = 16;
    /** Waits for the watch events of our own writes. The requeue is only a fallback in case they are lost. */
    private static final Outcome AWAIT_EVENTS = Outcome.again(PodWriter.PATIENCE);

    private final ReplicaKind<T> kind;
    private final ClusterView view;
    private final Informer<T> owners;
    private final Claims claims;
    private final PodWriter pods;
    private final Expectations<NamespacedName> statuses;
    private final Pace pace;
    private final Controller<NamespacedName> controller;

    /** Creates the ReplicaSet controller without starting it. */
    public static ReplicaController<ReplicaSet> ofReplicaSets(ClusterView view) {
        return new ReplicaController<>(new ReplicaSets(), view);
    }

    /** Creates the ReplicationController controller without starting it. */
    public static ReplicaController<ReplicationController> ofReplicationControllers(ClusterView view) {
        return new ReplicaController<>(new ReplicationControllers(), view);
    }

    private ReplicaController(ReplicaKind<T> kind, ClusterView view) {
        this.kind = kind;
        this.view = view;
        this.owners = view.all(kind.type());
        this.claims = new Claims(view.client());
        this.pods = new PodWriter(view, view.events(kind.component()));
        this.statuses = new Expectations<>(name -> owners.get(name.toString()), owners::revision, view.time(),
                PodWriter.PATIENCE);
        this.pace = new Pace(view.time());
        this.controller = Controller.named(kind.component()).reconciler(this::reconcile).workers(WORKERS)
                .time(view.time()).build();
        owners.feed(owner -> List.of(NamespacedName.of(owner)), controller::enqueue);
        view.all(Pod.class).feed(Owners.concerned(view, kind.type(), kind::selector), controller::enqueue);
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
        T owner = owners.get(name.toString());
        if (owner == null) {
            pods.forget(name);
            statuses.forget(name);
            pace.forget(name);
            return Outcome.done();
        }
        if (!pods.upToDate(name) || !statuses.met(name)) {
            return AWAIT_EVENTS;
        }
        DesiredReplicas wanted = kind.read(owner);
        // Pod changes are throttled, but a spec change is handled at once.
        Duration rest = wanted.generation() == wanted.status().observedGeneration() ? pace.rest(name) : null;
        return rest == null ? turn(name, owner, wanted) : Outcome.again(rest);
    }

    private Outcome turn(NamespacedName name, T owner, DesiredReplicas wanted) throws InterruptedException {
        List<Pod> own = claims.claim(owner, wanted.selector(), active(view.candidates(Pod.class, owner)));
        Instant now = view.clock().instant();
        Step step = ReplicaDecisions.step(wanted, own, () -> related(owner, own), now);
        KubernetesClientException refusal = null;
        if (!(step instanceof Step.Keep)) {
            refusal = apply(wanted, step);
            if (refusal == null) {
                return AWAIT_EVENTS;
            }
        }
        report(name, owner, wanted, ReplicaDecisions.status(wanted, own,
                refusal == null ? null : PodWriter.reason(refusal), now));
        if (refusal != null) {
            // Retried with backoff.
            throw refusal;
        }
        pace.looked(name, own.size());
        Optional<Duration> next = ReplicaDecisions.nextAvailable(wanted, own, now);
        return next.map(Outcome::again).orElse(Outcome.done());
    }

    /** Applies a step. Returns the API error, or null. */
    private @Nullable KubernetesClientException apply(DesiredReplicas wanted, Step step) throws InterruptedException {
        try {
            switch (step) {
                case Step.Keep() -> {
                }
                case Step.Create(int count) -> {
                    Pod pod = PodWriter.from(wanted.template(), wanted.owner());
                    pods.createAlike(wanted.owner(), count, pod);
                }
                case Step.Delete(List<Pod> surplus) -> pods.deleteAll(wanted.owner(), surplus);
            }
            return null;
        } catch (KubernetesClientException e) {
            return PodWriter.isLeaving(e) ? null : e;
        }
    }

    private void report(NamespacedName name, T owner, DesiredReplicas wanted, ReplicaStatus status) {
        if (status.equals(wanted.status())) {
            return;
        }
        try {
            statuses.written(name, view.client().resource(kind.with(owner, status)).updateStatus());
        } catch (KubernetesClientException e) {
            // A deleted owner needs no status.
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }

    /** Returns the active pods of all owners with the same controller, such as a Deployment's ReplicaSets. */
    private List<Pod> related(T owner, List<Pod> own) {
        OwnerReference above = ClusterView.controllerOf(owner);
        if (above == null) {
            return own;
        }
        List<Pod> all = new ArrayList<>();
        for (T sibling : view.controlledBy(kind.type(), above.getUid())) {
            all.addAll(active(view.controlledBy(Pod.class, sibling)));
        }
        return all;
    }

    private static List<Pod> active(List<Pod> pods) {
        return pods.stream().filter(PodStates::active).toList();
    }
}
