package dev.highlander.app.up;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import dev.highlander.console.model.EventView;
import dev.highlander.workloads.internal.pipeline.apply.EventRecorder;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Moves the controller's warnings about workloads from the log to the lines of {@code up}, where they would otherwise appear twice.
 * The events alone would not do: a workload whose first object was rejected has nothing to record one on.
 */
final class WorkloadWarnings extends TurboFilter {
    private final EventLines lines;
    private final InstantSource clock;

    private WorkloadWarnings(EventLines lines, InstantSource clock) {
        this.lines = lines;
        this.clock = clock;
    }

    /** Starts redirecting; close the result to stop. */
    static AutoCloseable redirect(EventLines lines, InstantSource clock) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return () -> {};
        }
        WorkloadWarnings filter = new WorkloadWarnings(lines, clock);
        context.addTurboFilter(filter);
        return () -> context.getTurboFilterList().remove(filter);
    }

    /** The arguments are the workload, the reason and the message. */
    @Override
    public FilterReply decide(@Nullable Marker marker, Logger logger, Level level, @Nullable String format,
            Object @Nullable [] arguments, @Nullable Throwable failure) {
        if (!level.equals(Level.WARN) || !logger.getName().equals(EventRecorder.class.getName()) || arguments == null
                || arguments.length != 3) {
            return FilterReply.NEUTRAL;
        }
        lines.printAhead(new EventView(clock.instant(), true, String.valueOf(arguments[1]),
                String.valueOf(arguments[0]), String.valueOf(arguments[2]), 1));
        return FilterReply.DENY;
    }
}
