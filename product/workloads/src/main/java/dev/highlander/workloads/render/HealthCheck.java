package dev.highlander.workloads.render;

import dev.highlander.resources.PodTemplate;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The page by which a container says that it is well.
 *
 * @param patience how long it may take until it says so for the first time
 */
record HealthCheck(String path, int port, Duration patience) {
    private static final int TIMEOUT_SECONDS = 5;
    private static final int READINESS_SECONDS = 5;
    private static final int LIVENESS_SECONDS = 15;
    private static final int FAILURES = 3;

    /** The check that a spec asks for, if it does: on the first port unless it names another. */
    static Optional<HealthCheck> of(PodTemplate template, Optional<String> path, Optional<Integer> port,
            Duration patience) {
        Optional<Integer> asked = port
                .or(template::firstPort);
        return path.flatMap(page -> asked.map(at -> new HealthCheck(page, at, patience)));
    }

    /** While this fails it is still starting: asked each second, so that a start is noticed at once, and given up in the end. */
    Probe startup() {
        return probe(1, Math.toIntExact(Math.max(1, patience.toSeconds())));
    }

    /** While this fails nobody is sent to it. */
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
