package dev.highlander.controlplane.controllers.role;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The ClusterRole aggregation controller: fills in the rules of roles with an aggregationRule. This is only for
 * readers; the API server's authorizer aggregates by itself.
 */
public final class AggregatedRoles implements ControlLoop {
    private static final String ONLY = "roles";

    private final ClusterView view;
    private final Informer<ClusterRole> roles;
    private final Controller<String> controller;

    /** Creates the controller without starting it. */
    public AggregatedRoles(ClusterView view) {
        this.view = view;
        this.roles = view.all(ClusterRole.class);
        this.controller = Controller.named("aggregated-roles").reconciler(this::reconcile).time(view.time()).build();
        // One key for all roles: any may be aggregated into any other, and they are few and rarely change.
        roles.feed((ClusterRole _) -> List.of(ONLY), controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private Outcome reconcile(String once) {
        List<ClusterRole> all = roles.list();
        for (ClusterRole role : all) {
            if (role.getAggregationRule() != null) {
                List<PolicyRule> wanted = gathered(role, all);
                if (!wanted.equals(requireNonNullElse(role.getRules(), List.of()))) {
                    view.client().resource(new ClusterRoleBuilder(role).withRules(wanted).build()).update();
                }
            }
        }
        return Outcome.done();
    }

    /** The rules of all roles that {@code role} selects, in the order of their names, each once. */
    static List<PolicyRule> gathered(ClusterRole role, Collection<ClusterRole> all) {
        List<LabelQuery> selectors = requireNonNullElse(role.getAggregationRule().getClusterRoleSelectors(),
                List.<LabelSelector>of()).stream().map(LabelQuery::of).toList();
        Set<PolicyRule> rules = new LinkedHashSet<>();
        all.stream().sorted(Comparator.comparing((ClusterRole other) -> other.getMetadata().getName()))
                .filter(other -> !other.getMetadata().getName().equals(role.getMetadata().getName()))
                .filter(other -> selectors.stream().anyMatch(
                        selector -> selector.matches(requireNonNullElse(other.getMetadata().getLabels(), Map.of()))))
                .forEach(other -> rules.addAll(requireNonNullElse(other.getRules(), List.of())));
        return List.copyOf(rules);
    }
}
