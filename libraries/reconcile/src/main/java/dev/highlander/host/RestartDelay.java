package dev.highlander.host;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The pause before a node starts a host program again in its pod. */
public final class RestartDelay {
    /** Annotation of pods: a fixed pause, in milliseconds. */
    public static final String ANNOTATION = "highlander.plexobject.io/restart-delay-millis";
    /** What a container waits for during that pause, unless its program has failed. */
    public static final String REASON = "RestartDelay";
    /** Without a fixed pause, a host program's grows up to this. */
    public static final Duration LONGEST = Duration.ofMinutes(1);

    private RestartDelay() {}

    /** The fixed pause of a pod; empty if it has no valid one. */
    public static Optional<Duration> of(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        String millis = annotations == null ? null : annotations.get(ANNOTATION);
        return millis != null && millis.matches("[1-9][0-9]{0,14}")
                ? Optional.of(Duration.ofMillis(Long.parseLong(millis)))
                : Optional.empty();
    }
}
