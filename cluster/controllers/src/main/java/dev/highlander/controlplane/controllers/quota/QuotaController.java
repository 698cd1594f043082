package dev.highlander.controlplane.controllers.quota;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.Pace;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.ResourceQuotaStatus;
import io.fabric8.kubernetes.api.model.ResourceQuotaStatusBuilder;
import io.fabric8.kubernetes.api.model.Service;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the hard limits and usage in each ResourceQuota's status.
 *
 * <p>Quota admission charges an object before it is stored. A recount at that moment would miss it and let the
 * namespace exceed its quota, so usage is lowered only after a short period without new charges.
 */
public final class QuotaController implements ControlLoop {
    /** An admitted write has committed or failed well within this time. */
    private static final Duration ADMISSION_WINDOW = Duration.ofSeconds(1);
    /** The retry delay for a resource that is not served yet. */
    private static final Duration UNKNOWN = Duration.ofSeconds(30);
    /** The resync period. A terminating pod on an unreachable node stops counting without any event. */
    private static final Duration RECOUNT = Duration.ofMinutes(5);
    private static final Set<String> KNOWN_BY_NAME = Set.of("configmaps", "replicationcontrollers", "resourcequotas",
            "secrets");
    private static final String COUNT = "count/";

    private final ClusterView view;
    private final Informer<ResourceQuota> quotas;
    private final ObjectCounts counts;
    private final Pace pace;
    private final Controller<NamespacedName> controller;
    /** Each quota's last observed usage, and when it changed. */
    private final Map<NamespacedName, Seen> seen = new ConcurrentHashMap<>();

    private record Seen(Map<String, Quantity> used, long since) {}

    /** Creates the controller without starting it. */
    public QuotaController(ClusterView view) {
        this.view = view;
        this.quotas = view.all(ResourceQuota.class);
        this.pace = new Pace(view.time());
        this.controller = Controller.named("quotas").reconciler(this::reconcile).time(view.time()).build();
        this.counts = new ObjectCounts(view.client(), namespace -> quotasOf(namespace).forEach(controller::enqueue),
                view.time());
        quotas.feed(quota -> List.of(NamespacedName.of(quota)), controller::enqueue);
        view.all(Pod.class).feed(this::quotasFor, controller::enqueue);
        view.all(Service.class).feed(this::quotasFor, controller::enqueue);
        view.all(PersistentVolumeClaim.class).feed(this::quotasFor, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
        counts.close();
    }

    private List<NamespacedName> quotasFor(HasMetadata object) {
        return quotasOf(object.getMetadata().getNamespace());
    }

    private List<NamespacedName> quotasOf(String namespace) {
        return view.inNamespace(ResourceQuota.class, namespace).stream().map(NamespacedName::of).toList();
    }

    private Outcome reconcile(NamespacedName name) throws InterruptedException {
        ResourceQuota quota = quotas.get(name.toString());
        if (quota == null || quota.getMetadata().getDeletionTimestamp() != null) {
            seen.remove(name);
            pace.forget(name);
            return Outcome.done();
        }
        Duration rest = pace.rest(name);
        if (rest != null) {
            return Outcome.again(rest);
        }
        ResourceQuotaStatus status = requireNonNullElse(quota.getStatus(), new ResourceQuotaStatus());
        Map<String, Quantity> before = requireNonNullElse(status.getUsed(), Map.of());
        Duration left = ADMISSION_WINDOW.minus(sinceLastAddition(name, before));
        Map<String, Quantity> hard = requireNonNullElse(quota.getSpec().getHard(), Map.of());
        Map<String, Quantity> used = used(quota, hard.keySet());
        pace.looked(name, view.inNamespace(Pod.class, name.namespace()).size());
        if (hard.equals(status.getHard()) && used.equals(before)) {
            return Outcome.again(used.size() < hard.size() ? UNKNOWN : RECOUNT);
        }
        boolean lower = used.entrySet().stream().anyMatch(one -> before.containsKey(one.getKey())
                && one.getValue().compareTo(before.get(one.getKey())) < 0);
        if (lower && left.isPositive()) {
            return Outcome.again(left);
        }
        view.client().resourceQuotas().inNamespace(name.namespace()).resource(new ResourceQuotaBuilder(quota)
                .withStatus(new ResourceQuotaStatusBuilder().withHard(hard).withUsed(used).build()).build())
                .updateStatus();
        seen.put(name, new Seen(used, view.time().nanos() - ADMISSION_WINDOW.toNanos()));
        return Outcome.again(RECOUNT);
    }

    /** Returns the time since another writer last changed the quota's usage. */
    private Duration sinceLastAddition(NamespacedName name, Map<String, Quantity> used) {
        Seen last = seen.compute(name, (_, known) -> known != null && known.used.equals(used)
                ? known
                : new Seen(Map.copyOf(used), view.time().nanos()));
        return view.time().since(last.since);
    }

    /** Computes the usage of the limited resources, omitting those that cannot be counted. */
    private Map<String, Quantity> used(ResourceQuota quota, Set<String> bounded) throws InterruptedException {
        String namespace = quota.getMetadata().getNamespace();
        Scopes scopes = Scopes.of(quota.getSpec());
        Instant now = view.clock().instant();
        Map<String, Quantity> sum = new HashMap<>();
        add(Pod.class, namespace, pod -> scopes.match(pod) ? Usage.of(pod, now) : Map.of(), sum);
        if (scopes.none()) {
            add(Service.class, namespace, Usage::of, sum);
        }
        add(PersistentVolumeClaim.class, namespace, claim -> scopes.match(claim) ? Usage.of(claim) : Map.of(), sum);
        Map<String, Quantity> used = new HashMap<>();
        for (String resource : bounded) {
            Quantity amount = isAdded(resource)
                    ? sum.getOrDefault(resource, new Quantity("0"))
                    : count(namespace, resource, scopes);
            if (amount != null) {
                used.put(resource, amount);
            }
        }
        return used;
    }

    private <T extends HasMetadata> void add(Class<T> type, String namespace, Function<T, Map<String, Quantity>> usage,
            Map<String, Quantity> sum) {
        view.inNamespace(type, namespace).forEach(object -> Usage.merge(sum, usage.apply(object), Quantity::add));
    }

    private static boolean isAdded(String resource) {
        return !(resource.startsWith(COUNT) || KNOWN_BY_NAME.contains(resource))
                || Set.of("count/pods", "count/services", "count/persistentvolumeclaims").contains(resource);
    }

    private @Nullable Quantity count(String namespace, String resource, Scopes scopes) throws InterruptedException {
        Integer count = counts.count(namespace,
                resource.startsWith(COUNT) ? resource.substring(COUNT.length()) : resource);
        return count == null ? null : new Quantity(Integer.toString(scopes.none() ? count : 0));
    }
}
