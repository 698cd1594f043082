package dev.highlander.console.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * An event, as in Kubernetes.
 *
 * @param warning whether its type is Warning
 * @param reason a one-word reason
 * @param subject the object that it is about, such as {@code WorkloadProcess default/heartbeat}, or a host program's workload, such as {@code cronjob default/report}
 * @param message a human-readable description
 * @param count how often it has occurred up to {@code at}
 * @param own whether it is a workload event, such as a failover, rather than a pod event
 */
public record EventView(Instant at, boolean warning, String reason, String subject, String message, int count,
        boolean own) {
    /** Creates a pod event if the subject is a pod, and otherwise a workload event. */
    public EventView(Instant at, boolean warning, String reason, String subject, String message, int count) {
        this(at, warning, reason, subject, message, count, !subject.startsWith("Pod "));
    }

    /** The first {@code most} workload events and the first {@code most} pod events, in their original order. */
    public static List<EventView> firstOfEach(List<EventView> events, int most) {
        List<EventView> kept = new ArrayList<>();
        int own = 0;
        int others = 0;
        for (EventView event : events) {
            if ((event.own ? ++own : ++others) <= most) {
                kept.add(event);
            }
        }
        return List.copyOf(kept);
    }
}
