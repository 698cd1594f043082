package dev.highlander.controlplane.node.fleet;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The simulated lifecycle of a pod's containers.
 *
 * @param starts the delay until they run
 * @param readies the further delay until they are ready
 * @param runs the run time; empty to run forever
 * @param exitCode the exit code, 0 to 255
 * @param fails the percentage of runs that exit with 1 instead
 * @param stops the time to terminate; a container that exceeds the grace period is killed
 */
public record PodCourse(Span starts, Span readies, Optional<Span> runs, int exitCode, int fails, Span stops) {
    /** Starts at once, runs forever, and terminates at once on request. */
    public static final PodCourse STEADY = new PodCourse(Span.NONE, Span.NONE, Optional.empty(), 0, 0, Span.NONE);
    /**
     * The prefix of the pod annotations that override one setting each, such as {@code starts}, {@code ready},
     * {@code runs} and {@code exit-code}.
     */
    public static final String ANNOTATION = "simulation.highlander.plexobject.io/";

    /** The pod label that selects a predefined lifecycle. */
    static final String OUTCOME = "outcome";

    private static final int FAILURE = 42;
    /** Effectively forever. */
    private static final Span NEVER = new Span(Duration.ofDays(3650), Duration.ofDays(3650));

    public PodCourse {
        if (exitCode < 0 || exitCode > 255 || fails < 0 || fails > 100) {
            throw new IllegalArgumentException("exit code " + exitCode + ", " + fails
                    + " failures in 100 runs: expected 0 to 255 and 0 to 100");
        }
    }

    /**
     * Applies a pod's overrides: first its {@code outcome} label ({@code succeed}, {@code fail} or {@code stuck}), then
     * its annotations.
     *
     * @throws IllegalArgumentException if an annotation is invalid; the message names it
     */
    PodCourse withOverridesOf(Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels() == null ? Map.of() : pod.getMetadata().getLabels();
        PodCourse course = switch (labels.getOrDefault(OUTCOME, "")) {
            case "succeed" -> new PodCourse(starts, readies, Optional.of(Span.NONE), 0, 0, stops);
            case "fail" -> new PodCourse(starts, readies, Optional.of(Span.NONE), FAILURE, 0, stops);
            case "stuck" -> new PodCourse(NEVER, readies, runs, exitCode, fails, stops);
            default -> this;
        };
        if (pod.getMetadata().getAnnotations() != null) {
            for (Map.Entry<String, String> annotation : pod.getMetadata().getAnnotations().entrySet()) {
                if (annotation.getKey().startsWith(ANNOTATION)) {
                    course = course.with(annotation.getKey(), annotation.getValue());
                }
            }
        }
        return course;
    }

    private PodCourse with(String annotation, String value) {
        try {
            return switch (annotation.substring(ANNOTATION.length())) {
                case "starts" -> new PodCourse(Span.parse(value), readies, runs, exitCode, fails, stops);
                case "ready" -> new PodCourse(starts, Span.parse(value), runs, exitCode, fails, stops);
                case "runs" -> new PodCourse(starts, readies, Optional.of(Span.parse(value)), exitCode, fails, stops);
                case "exit-code" -> new PodCourse(starts, readies, runs, number(value, 255), fails, stops);
                case "fails" -> new PodCourse(starts, readies, runs, exitCode, number(value, 100), stops);
                case "stops" -> new PodCourse(starts, readies, runs, exitCode, fails, Span.parse(value));
                default -> throw new IllegalArgumentException(
                        "unknown; expected one of starts, ready, runs, exit-code, fails, stops");
            };
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("annotation " + annotation + ": " + e.getMessage(), e);
        }
    }

    private static int number(String text, int most) {
        if (!text.matches("\\d{1,3}") || Integer.parseInt(text) > most) {
            throw new IllegalArgumentException("'" + text + "': expected a whole number from 0 to " + most);
        }
        return Integer.parseInt(text);
    }
}
