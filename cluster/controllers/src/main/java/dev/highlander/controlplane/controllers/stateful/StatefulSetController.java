package dev.highlander.controlplane.controllers.stateful;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Claims;
import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.controlplane.controllers.owned.Owners;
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
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The StatefulSet controller: maintains ordered pods with stable names and claims.
 *
 * <p>A reconciliation writes either pods and claims or the status. The resulting watch events trigger the next one.
 */
public final class StatefulSetController implements ControlLoop {
    private static final int WORKERS = 8;
    private static final String COMPONENT = "statefulset-controller";
    private static final String REVISION_HASH = "controller.kubernetes.io/hash";
    private static final int KEPT_REVISIONS = 10;
    /** Waits for the watch events of our own writes. The requeue is only a fallback in case they are lost. */
    private static final Outcome AWAIT_EVENTS = Outcome.again(PodWriter.PATIENCE);

    private final ClusterView view;
    private final Informer<StatefulSet> sets;
    private final Informer<PersistentVolumeClaim> claims;
    private final Claims ownership;
    private final Events events;
    private final PodWriter pods;
    private final Revisions revisions;
    private final Expectations<NamespacedName> statuses;
    private final Expectations<NamespacedName> claimed;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public StatefulSetController(ClusterView view) {
        this.view = view;
        this.sets = view.all(StatefulSet.class);
        this.claims = view.all(PersistentVolumeClaim.class);
        this.ownership = new Claims(view.client());
        this.events = view.events(COMPONENT);
        this.pods = new PodWriter(view, events, PodWriter.Wording.OF_EACH);
        this.revisions = new Revisions(view, REVISION_HASH);
        this.statuses = new Expectations<>(name -> sets.get(name.toString()), sets::revision, view.time(),
                PodWriter.PATIENCE);
        this.claimed = new Expectations<>(name -> claims.get(name.toString()), claims::revision, view.time(),
                PodWriter.PATIENCE);
        this.controller = Controller.named(COMPONENT).reconciler(this::reconcile).workers(WORKERS).time(view.time())
                .build();
        sets.feed(set -> List.of(NamespacedName.of(set)), controller::enqueue);
        view.all(Pod.class).feed(this::setOf, controller::enqueue);
        view.all(ControllerRevision.class).feed(revision -> Owners.nameOf("StatefulSet", revision),
                controller::enqueue);
        claims.feed(this::setsOf, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    /** Returns a pod's StatefulSet: by its controller reference or, for an orphan, by its name. */
    private List<NamespacedName> setOf(Pod pod) {
        String name = pod.getMetadata().getName();
        int dash = name.lastIndexOf('-');
        if (ClusterView.controllerOf(pod) != null || dash < 1) {
            return Owners.nameOf("StatefulSet", pod);
        }
        return known(pod.getMetadata().getNamespace(), name.substring(0, dash));
    }

    /**
     * Returns the sets that a claim named {@code template-set-ordinal} may belong to. Both names may contain dashes.
     */
    private List<NamespacedName> setsOf(PersistentVolumeClaim claim) {
        String name = claim.getMetadata().getName();
        List<NamespacedName> found = new ArrayList<>();
        int last = name.lastIndexOf('-');
        for (int dash = name.indexOf('-'); dash >= 0 && dash < last; dash = name.indexOf('-', dash + 1)) {
            if (dash + 1 < last) {
                found.addAll(known(claim.getMetadata().getNamespace(), name.substring(dash + 1, last)));
            }
        }
        return found;
    }

    private List<NamespacedName> known(String namespace, String name) {
        NamespacedName set = NamespacedName.of(namespace, name);
        return sets.get(set.toString()) == null ? List.of() : List.of(set);
    }

    private Outcome reconcile(NamespacedName name) throws InterruptedException {
        StatefulSet set = sets.get(name.toString());
        if (set == null) {
            pods.forget(name);
            revisions.forget(name);
            statuses.forget(name);
            claimed.forget(name);
            return Outcome.done();
        }
        if (!pods.upToDate(name) || !revisions.upToDate(name) || !statuses.met(name) || !claimed.met(name)) {
            return AWAIT_EVENTS;
        }
        LabelQuery selector = LabelQuery.of(set.getSpec().getSelector());
        SortedMap<Integer, Pod> own = numbered(set, ownership.claim(set, selector, members(set)));
        if (set.getMetadata().getDeletionTimestamp() != null) {
            StatefulSetStatus known = SetStatus.known(set);
            report(name, look(set, own, Objects.toString(known.getCurrentRevision(), ""),
                    Objects.toString(known.getUpdateRevision(), "")), Counts.of(known.getCollisionCount()));
            return Outcome.done();
        }
        History history = revisions.settle(set, selector, Template.of(set.getSpec().getTemplate()),
                Counts.of(SetStatus.known(set).getCollisionCount()));
        String update = history.latest().getMetadata().getName();
        String current = Objects.toString(SetStatus.known(set).getCurrentRevision(), "");
        return turn(name, look(set, own, history.named(current).isPresent() ? current : update, update), history);
    }

    private Outcome turn(NamespacedName name, SetView seen, History history) throws InterruptedException {
        KubernetesClientException refusal = null;
        List<Step> steps = SetPlan.of(seen);
        if (!steps.isEmpty()) {
            refusal = apply(seen, steps, history);
            if (refusal == null) {
                return AWAIT_EVENTS;
            }
        }
        report(name, seen, history.collisions());
        if (refusal != null) {
            throw refusal; // retried with backoff
        }
        trim(seen, history);
        return again(seen);
    }

    /** Applies the steps. Returns the API error, or null. */
    private @Nullable KubernetesClientException apply(SetView seen, List<Step> steps, History history)
            throws InterruptedException {
        Map<Integer, List<Step>> byNumber = new LinkedHashMap<>();
        steps.forEach(step -> byNumber.computeIfAbsent(step.ordinal(), _ -> new ArrayList<>()).add(step));
        List<List<Step>> all = List.copyOf(byNumber.values());
        try {
            SlowStart.run(all.size(), number -> all.get(number).forEach(step -> apply(seen, step, history)));
            return null;
        } catch (KubernetesClientException e) {
            return PodWriter.isLeaving(e) ? null : e;
        }
    }

    private void apply(SetView seen, Step step, History history) {
        StatefulSet set = seen.set();
        switch (step) {
            case Step.MakeClaim(int ordinal, PersistentVolumeClaim claim) -> create(set, ordinal, claim);
            case Step.OwnClaim own -> claimed.written(NamespacedName.of(set),
                    SetWrites.own(view.client(), own.claim(), own.owners()));
            case Step.MakePod(int ordinal, String revision) -> {
                Template template = history.named(revision).map(held -> Template.held(held.getData()))
                        .orElseGet(() -> Template.of(set.getSpec().getTemplate()));
                pods.create(set, Identity.pod(set, template.pods(), revision, ordinal));
            }
            case Step.LabelPod(int ordinal, Pod pod) ->
                SetWrites.label(view.client(), pod, Identity.identityLabels(set, ordinal));
            case Step.DeletePod(_, Pod pod) -> pods.deleteIfUnchanged(set, pod);
        }
    }

    private void create(StatefulSet set, int ordinal, PersistentVolumeClaim claim) {
        String what = "create Claim " + claim.getMetadata().getName() + " Pod " + Identity.podName(set, ordinal)
                + " in StatefulSet " + set.getMetadata().getName();
        try {
            claimed.written(NamespacedName.of(set), view.client().resource(claim).create());
            events.normal(set, "SuccessfulCreate", what + " success");
        } catch (KubernetesClientException e) {
            if (!PodWriter.isLeaving(e) && e.getCode() != 409) {
                events.warning(set, "FailedCreate", what + " failed error: " + PodWriter.reason(e));
            }
            throw e;
        }
    }

    private void report(NamespacedName name, SetView seen, int collisions) {
        StatefulSetStatus status = SetStatus.of(seen, collisions);
        if (!status.equals(seen.set().getStatus())) {
            statuses.written(name, view.client()
                    .resource(new StatefulSetBuilder(seen.set()).withStatus(status).build()).updateStatus());
        }
    }

    /** Deletes the oldest unused revisions beyond revisionHistoryLimit. */
    private void trim(SetView seen, History history) {
        Set<String> alive = new HashSet<>(List.of(seen.current(), seen.update()));
        seen.pods().values().forEach(pod -> alive.add(Identity.revision(pod)));
        List<ControllerRevision> dead = history.earlier().stream()
                .filter(one -> !alive.contains(one.getMetadata().getName())).toList();
        int kept = Objects.requireNonNullElse(seen.set().getSpec().getRevisionHistoryLimit(), KEPT_REVISIONS);
        revisions.delete(seen.set(), dead.subList(0, Math.max(0, dead.size() - kept)));
    }

    /** Requeues for when a pod reaches minReadySeconds, which causes no event. */
    private static Outcome again(SetView seen) {
        return seen.pods().values().stream().map(pod -> PodStates.untilAvailable(pod, seen.minReady(), seen.now()))
                .filter(Objects::nonNull).filter(Duration::isPositive).min(Duration::compareTo)
                .map(Outcome::again).orElse(Outcome.done());
    }

    private SetView look(StatefulSet set, SortedMap<Integer, Pod> own, String current, String update) {
        String namespace = set.getMetadata().getNamespace();
        return new SetView(set, own, claim -> claims.get(NamespacedName.of(namespace, claim).toString()), current,
                update, view.clock().instant());
    }

    private List<Pod> members(StatefulSet set) {
        return view.candidates(Pod.class, set).stream()
                .filter(pod -> Identity.ordinal(set, pod.getMetadata().getName()).isPresent()).toList();
    }

    private static SortedMap<Integer, Pod> numbered(StatefulSet set, Collection<Pod> pods) {
        SortedMap<Integer, Pod> numbered = new TreeMap<>();
        for (Pod pod : pods) {
            OptionalInt ordinal = Identity.ordinal(set, pod.getMetadata().getName());
            ordinal.ifPresent(number -> numbered.put(number, pod));
        }
        return Collections.unmodifiableSortedMap(numbered);
    }
}
