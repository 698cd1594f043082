package dev.highlander.controlplane.node.fleet;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The stages that the containers of a simulated pod pass.
 *
 * @param starts how long it takes until they run
 * @param readies how long it takes from then on until they are ready
 * @param runs how long they run; empty for ever
 * @param exitCode with what they end, 0 to 255
 * @param fails how many of a hundred runs end with 1 instead, 0 to 100
 * @param stops how long they take to end when asked to; who takes longer than the pod's grace is killed
 */
public record PodCourse(Span starts, Span readies, Optional<Span> runs, int exitCode, int fails, Span stops) {
    /** Runs at once and for ever, and ends at once when asked to. */
    public static final PodCourse STEADY = new PodCourse(Span.NONE, Span.NONE, Optional.empty(), 0, 0, Span.NONE);
    /** A pod's annotations that begin so change one stage each: {@code starts}, {@code ready}, {@code runs}, {@code exit-code}, ... */
    public static final String ANNOTATION = "simulation.highlander.plexobject.io/";

    /** The label by which a pod chooses one of a few whole courses. */
    static final String OUTCOME = "outcome";

    private static final int FAILURE = 42;
    /** Longer than anybody waits. */
    private static final Span NEVER = new Span(Duration.ofDays(3650), Duration.ofDays(3650));

    /** Checks the numbers. */
    public PodCourse {
        if (exitCode < 0 || exitCode > 255 || fails < 0 || fails > 100) {
            throw new IllegalArgumentException("exit code " + exitCode + ", " + fails
                    + " failures in 100 runs: expected 0 to 255 and 0 to 100");
        }
    }

    /**
     * This course with what the pod itself says: first its label {@code outcome} ({@code succeed}, {@code fail} or {@code stuck}), then its
     * annotations.
     *
     * @throws IllegalArgumentException an annotation is not what it must be; the message names it
     */
    PodCourse asToldBy(Pod pod) {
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
