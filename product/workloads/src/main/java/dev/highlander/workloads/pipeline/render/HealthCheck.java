package dev.highlander.workloads.pipeline.render;

import dev.highlander.resources.PodTemplate;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * A container's HTTP health check.
 *
 * @param timeout how long it may take until it says so for the first time
 */
record HealthCheck(String path, int port, Duration timeout) {
    private static final int TIMEOUT_SECONDS = 5;
    private static final int READINESS_SECONDS = 5;
    private static final int LIVENESS_SECONDS = 15;
    private static final int FAILURES = 3;

    /** The check that a spec asks for, if it does: on the first port unless it names another. */
    static Optional<HealthCheck> of(PodTemplate template, Optional<String> path, Optional<Integer> port,
            Duration timeout) {
        Optional<Integer> asked = port
                .or(template::firstPort);
        return path.flatMap(page -> asked.map(at -> new HealthCheck(page, at, timeout)));
    }

    /** While this fails it is still starting: asked each second, so that a start is noticed at once, and given up in the end. */
    Probe startup() {
        return probe(1, Math.toIntExact(Math.max(1, timeout.toSeconds())));
    }

    /** The readiness probe. */
    Probe readiness() {
        return probe(READINESS_SECONDS, FAILURES);
    }

    /** When this has failed for a while it is started again. */
    Probe liveness() {
        return probe(LIVENESS_SECONDS, FAILURES);
    }

    private Probe probe(int period, int failures) {
        return new ProbeBuilder().withNewHttpGet().withPath(path).withPort(new IntOrString(port)).endHttpGet()
                .withPeriodSeconds(period).withTimeoutSeconds(TIMEOUT_SECONDS).withFailureThreshold(failures).build();
    }
}
