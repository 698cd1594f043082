package dev.highlander.app.controller;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.pipeline.status.StatusCache;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a Warning event on each custom resource that no controller serves: one that is not this tenant's, and whose status nobody else has
 * brought up to date for {@link #TIMEOUT}. The event's name derives from the resource, so all tenants and leaders together create one.
 * A resource with a tenant label and no status also gets a status that says so, because an event expires.
 *
 * <p>Run periodically, by one thread at a time.
 */
final class UnservedResources implements Runnable {
    static final Duration PERIOD = Duration.ofSeconds(2);
    /** Longer than another tenant's failover with the default lease. */
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final String REASON = "NotServed";

    private static final Logger LOG = LoggerFactory.getLogger(UnservedResources.class);
    private static final int MAX_EVENTS_PER_RUN = 10;
    private static final int LONGEST_NAME = 200;

    private final KubernetesClient client;
    private final String tenant;
    private final String namespace;
    private final Supplier<List<WorkloadResource>> foreign;
    private final TimeSource time;
    private final InstantSource clock;
    /** By event name: since when a resource has been waiting, in monotonic nanoseconds. */
    private final Map<String, Long> waitingSince = new HashMap<>();
    private final Set<String> reported = new HashSet<>();

    /**
     * For the controller of a tenant and a namespace.
     *
     * @param foreign the custom resources that this tenant neither serves nor refers to; none while this controller does not lead
     */
    UnservedResources(KubernetesClient client, String tenant, String namespace,
            Supplier<List<WorkloadResource>> foreign, TimeSource time, InstantSource clock) {
        this.client = client;
        this.tenant = tenant;
        this.namespace = namespace;
        this.foreign = foreign;
        this.time = time;
        this.clock = clock;
    }

    @Override
    public void run() {
        long now = time.nanos();
        Map<String, WorkloadResource> waiting = foreign.get().stream().filter(UnservedResources::isWaiting)
                .collect(Collectors.toMap(UnservedResources::eventName, resource -> resource, (first, _) -> first));
        waitingSince.keySet().retainAll(waiting.keySet());
        reported.retainAll(waiting.keySet());
        int sent = 0;
        for (Map.Entry<String, WorkloadResource> one : waiting.entrySet()) {
            long since = waitingSince.computeIfAbsent(one.getKey(), _ -> now);
            if (now - since >= TIMEOUT.toNanos() && sent < MAX_EVENTS_PER_RUN && !reported.contains(one.getKey())) {
                report(one.getKey(), one.getValue());
                writeStatus(one.getValue());
                reported.add(one.getKey());
                sent++;
            }
        }
    }

    private static boolean isWaiting(WorkloadResource resource) {
        return !resource.isMarkedForDeletion() && (resource.getStatus() == null
                || resource.getStatus().observedGeneration() < generation(resource));
    }

    private static long generation(WorkloadResource resource) {
        return Objects.requireNonNullElse(resource.getMetadata().getGeneration(), 0L);
    }

    /** The name changes with each edit of the spec or the tenant label, so that each attempt gets its own warning. */
    private static String eventName(WorkloadResource resource) {
        String name = resource.getMetadata().getName();
        return name.substring(0, Math.min(name.length(), LONGEST_NAME)).replaceFirst("[-.]+$", "") + ".not-served-"
                + Integer.toHexString(Objects.hash(resource.getMetadata().getUid(), generation(resource),
                        new MarkedObject(resource).label(Marks.TENANT)));
    }

    private void report(String eventName, WorkloadResource resource) {
        String message = remedy(resource);
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        try {
            client.resource(new EventBuilder().withNewMetadata().withName(eventName)
                    .withNamespace(resource.getMetadata().getNamespace()).endMetadata()
                    .withInvolvedObject(Events.reference(resource)).withType("Warning").withReason(REASON)
                    .withMessage(message).withNewSource().withComponent(Marks.MANAGER).endSource()
                    .withFirstTimestamp(now).withLastTimestamp(now).withCount(1).build()).create();
            LOG.warn("workload=\"{}\" {}", resource.key(), message);
        } catch (KubernetesClientException e) {
            switch (e.getCode()) {
                case 409 -> LOG.debug("workload=\"{}\" is reported as not served already", resource.key());
                case 403, 404, 422 -> LOG.warn("workload=\"{}\" {}. It gets no event: {}", resource.key(), message,
                        MissingPermission.explain(String.valueOf(e.getMessage())));
                default -> throw e;
            }
        }
    }

    /** It leaves {@code observedGeneration} unset, and the resource's own controller overwrites it. */
    private void writeStatus(WorkloadResource resource) {
        // One without a label may only supply the spec of an entry in another tenant's config file.
        if (StatusCache.stored(resource).isPresent() || new MarkedObject(resource).label(Marks.TENANT).isEmpty()) {
            return;
        }
        String message = remedy(resource);
        Condition condition = new Condition(Condition.HEALTHY, Condition.Status.False, REASON, message,
                clock.instant().truncatedTo(ChronoUnit.SECONDS).toString(), 0);
        Map<String, Object> patch = Map.of("metadata",
                Map.of("resourceVersion", resource.getMetadata().getResourceVersion()),
                "status", Map.of("phase", Phase.Pending, "active", false, "healthy", false, "lastError", message,
                        "conditions", List.of(condition)));
        try {
            int _ = new ApiRequests(client).merge(ObjectName.of(resource).path() + "/status", patch);
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isPermanent(e)) {
                throw e;
            }
            LOG.info("an unserved resource gets no status workload=\"{}\" error=\"{}\"", resource.key(),
                    ApiErrors.message(e));
        }
    }

    private String remedy(WorkloadResource resource) {
        String label = new MarkedObject(resource).label(Marks.TENANT);
        return "No controller serves this resource: " + (label.isEmpty()
                ? "label it " + Marks.TENANT + "=" + tenant + ", create it in namespace " + namespace
                        + ", or start the controllers with --all-namespaces"
                : "start a controller with --tenant " + label + ", or change the label " + Marks.TENANT + " to "
                        + tenant);
    }
}
