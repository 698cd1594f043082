package dev.highlander.controlplane.controllers.disruption;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Pace;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Maintains the status of PodDisruptionBudgets. */
public final class DisruptionController implements ControlLoop {
    private final ClusterView view;
    private final Informer<PodDisruptionBudget> budgets;
    private final Scales scales;
    private final Events events;
    private final Pace pace;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public DisruptionController(ClusterView view) {
        this.view = view;
        this.budgets = view.all(PodDisruptionBudget.class);
        this.scales = new Scales(view);
        this.pace = new Pace(view.time());
        // The event source that Kubernetes' disruption controller uses.
        this.events = view.events("controllermanager");
        this.controller = Controller.named("disruption-budgets").reconciler(this::reconcile).time(view.time()).build();
        budgets.feed(budget -> List.of(NamespacedName.of(budget)), controller::enqueue);
        view.all(Pod.class).feed(this::budgetsOf, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private List<NamespacedName> budgetsOf(Pod pod) {
        return view.inNamespace(PodDisruptionBudget.class, pod.getMetadata().getNamespace()).stream()
                .filter(budget -> selects(budget, pod)).map(NamespacedName::of).toList();
    }

    private static boolean selects(PodDisruptionBudget budget, Pod pod) {
        return LabelQuery.of(budget.getSpec().getSelector())
                .matches(requireNonNullElse(pod.getMetadata().getLabels(), Map.of()));
    }

    private Outcome reconcile(NamespacedName name) {
        PodDisruptionBudget budget = budgets.get(name.toString());
        if (budget == null || budget.getMetadata().getDeletionTimestamp() != null) {
            pace.forget(name);
            return Outcome.done();
        }
        Duration rest = pace.rest(name);
        if (rest != null) {
            return Outcome.again(rest);
        }
        Instant now = view.clock().instant();
        List<Pod> pods = view.inNamespace(Pod.class, name.namespace()).stream().filter(pod -> selects(budget, pod))
                .toList();
        pace.looked(name, pods.size());
        if (pods.isEmpty()) {
            events.normal(budget, "NoPods", "No matching pods found");
        }
        try {
            BudgetStatus wanted = BudgetStatus.of(budget, pods, need(budget, pods), now);
            wanted.overstaying().forEach(pod -> events.warning(pod, "NotDeleted",
                    "Pod was expected by PDB " + name + " to be deleted but it wasn't"));
            write(budget, wanted.status());
            return wanted.next() == null
                    ? Outcome.done()
                    : Outcome.again(Duration.between(now, wanted.next()));
        } catch (Scales.UnknownScaleException e) {
            events.warning(budget, "CalculateExpectedPodCountFailed",
                    "Failed to calculate the number of expected pods: " + e.getMessage());
            write(budget, BudgetStatus.unknown(budget, String.valueOf(e.getMessage()), now));
            return Outcome.done();
        }
    }

    private RequiredPods need(PodDisruptionBudget budget, List<Pod> pods) throws Scales.UnknownScaleException {
        if (!RequiredPods.asksForScale(budget.getSpec())) {
            return RequiredPods.of(budget.getSpec(), pods.size(), 0);
        }
        Scales.Sum sum = scales.of(pods);
        if (!sum.unmanaged().isEmpty()) {
            events.warning(budget, "UnmanagedPods",
                    "Pods selected by this PodDisruptionBudget were found to be unmanaged: "
                            + String.join(", ", sum.unmanaged())
                            + ". They are not counted. To account for them, please set"
                            + " \".spec.minAvailable\" to an integer value.");
        }
        return RequiredPods.of(budget.getSpec(), pods.size(), sum.pods());
    }

    private void write(PodDisruptionBudget budget, PodDisruptionBudgetStatus status) {
        if (!status.equals(budget.getStatus())) {
            view.client().policy().v1().podDisruptionBudget().inNamespace(budget.getMetadata().getNamespace())
                    .resource(new PodDisruptionBudgetBuilder(budget).withStatus(status).build()).updateStatus();
        }
    }
}
