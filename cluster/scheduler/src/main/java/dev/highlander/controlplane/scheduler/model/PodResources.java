package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;

/** Computes a pod's effective resource requests. */
final class PodResources {
    /** What a container without a request counts for in scores (never in filters), as in Kubernetes. */
    static final long DEFAULT_MILLI_CPU = 100;
    static final long DEFAULT_MEMORY = 200L * 1024 * 1024;

    private PodResources() {}

    /** Returns the pod's peak requests over its lifetime, including overhead. */
    static Resources requests(PodSpec spec) {
        return requests(spec, false);
    }

    /** Like {@link #requests}, with defaults for containers that request no CPU or memory. */
    static Resources assumed(PodSpec spec) {
        return requests(spec, true);
    }

    /**
     * Init containers run in sequence before the app containers. Sidecars keep running alongside all later containers
     * (KEP-753).
     */
    private static Resources requests(PodSpec spec, boolean assume) {
        Resources running = Resources.NONE;
        for (Container container : requireNonNullElse(spec.getContainers(), List.<Container>of())) {
            running = running.plus(request(container, assume));
        }
        Resources sidecars = Resources.NONE;
        Resources starting = Resources.NONE;
        for (Container container : requireNonNullElse(spec.getInitContainers(), List.<Container>of())) {
            Resources request = request(container, assume);
            if ("Always".equals(container.getRestartPolicy())) {
                running = running.plus(request);
                sidecars = sidecars.plus(request);
                starting = starting.max(sidecars);
            } else {
                starting = starting.max(sidecars.plus(request));
            }
        }
        return withOwnRequests(spec, running.max(starting)).plus(Resources.of(spec.getOverhead()));
    }

    /** What the pod itself requests of a resource replaces what its containers request. */
    private static Resources withOwnRequests(PodSpec spec, Resources containers) {
        if (spec.getResources() == null) {
            return containers;
        }
        Resources own = Resources.of(spec.getResources().getRequests());
        return own.max(new Resources(own.milliCpu() > 0 ? 0 : containers.milliCpu(),
                own.memory() > 0 ? 0 : containers.memory(), containers.ephemeralStorage(), containers.extended()));
    }

    private static Resources request(Container container, boolean assume) {
        Resources asked = container.getResources() == null
                ? Resources.NONE
                : Resources.of(container.getResources().getRequests());
        if (!assume) {
            return asked;
        }
        return new Resources(asked.milliCpu() == 0 ? DEFAULT_MILLI_CPU : asked.milliCpu(),
                asked.memory() == 0 ? DEFAULT_MEMORY : asked.memory(), asked.ephemeralStorage(), asked.extended());
    }
}
