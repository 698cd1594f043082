package dev.highlander.server.up;

import dev.highlander.console.model.EventView;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.runs.DisplayNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewords the events of host programs, so that they name a workload and a run instead of a pod, Job or CronJob. Thread-safe.
 *
 * <p>Events and objects arrive through separate watches, in any order. So an object that has not been seen yet is read from the API
 * server, and one that has been seen is remembered after its deletion.
 */
final class HostEvents {
    private static final Logger log = LoggerFactory.getLogger(HostEvents.class);
    private static final Map<String, Class<? extends HasMetadata>> KINDS = Map.of("Pod", Pod.class, "Job", Job.class,
            "CronJob", CronJob.class);
    private static final int REMEMBERED = 2000;

    private final KubernetesClient client;
    /** Guarded by this. The keys are subjects such as {@code Pod default/x}, the most recently seen one last. */
    private final LinkedHashMap<String, Owner> owners = new LinkedHashMap<>();

    private sealed interface Owner {}

    /** {@code name} is the object's name in a message, such as {@code run report-1}. */
    private record HostWorkload(WorkloadKey key, String name) implements Owner {}

    private record Other() implements Owner {}

    HostEvents(KubernetesClient client) {
        this.client = client;
    }

    /** Notes whose object this is. A pod also tells that of its Job. */
    synchronized void remember(HasMetadata object) {
        Owner owner = ownerOf(object);
        String namespace = object.getMetadata().getNamespace();
        owners.putLast(object.getKind() + " " + namespace + "/" + object.getMetadata().getName(), owner);
        if (object instanceof Pod pod && DisplayNames.jobOf(pod) != null) {
            owners.putLast("Job " + namespace + "/" + DisplayNames.jobOf(pod), owner);
        }
        while (owners.size() > REMEMBERED) {
            owners.pollFirstEntry();
        }
    }

    /** The line for an event, which is the event itself unless it is a host program's; empty if another line says the same. */
    Optional<EventView> reword(EventView event) {
        if (remembered(event.subject()) == null) {
            read(event.subject());
        }
        if (!(remembered(event.subject()) instanceof HostWorkload(WorkloadKey key, String name))) {
            return Optional.of(event);
        }
        // The pod's status gives the line for a start, and the controller warns of each failed attempt.
        if (event.reason().equals("Started") || event.reason().equals("BackoffLimitExceeded")) {
            return Optional.empty();
        }
        if (event.message().startsWith("Stopping container")) {
            return Optional.of(new EventView(event.at(), false, "Stopping", key.toString(), "stopping " + name, 1));
        }
        String message = event.subject().startsWith("Job ")
                ? name + ": " + event.message().replaceFirst("^Job ", "it ")
                : event.message().replace(event.subject(), name);
        return Optional
                .of(new EventView(event.at(), event.warning(), event.reason(), key.toString(), message, event.count()));
    }

    private synchronized @Nullable Owner remembered(String subject) {
        return owners.get(subject);
    }

    private void read(String subject) {
        String[] kindNamespaceName = subject.split("[ /]", 3);
        Class<? extends HasMetadata> kind = KINDS.get(kindNamespaceName[0]);
        if (kind == null || kindNamespaceName.length < 3) {
            return;
        }
        try {
            HasMetadata object = client.resources(kind).inNamespace(kindNamespaceName[1])
                    .withName(kindNamespaceName[2]).get();
            if (object != null) {
                remember(object);
            }
        } catch (KubernetesClientException | IllegalArgumentException e) {
            // Anybody who may create an event chooses its subject, which need not be a valid name.
            log.debug("an event is printed as it is, because its object cannot be read subject=\"{}\" error=\"{}\"",
                    subject, e.toString());
        }
    }

    private static Owner ownerOf(HasMetadata object) {
        Optional<WorkloadKey> key = new MarkedObject(object).workload();
        Optional<String> name = DisplayNames.ofHostObject(object);
        return key.isPresent() && name.isPresent() ? new HostWorkload(key.get(), name.get()) : new Other();
    }
}
