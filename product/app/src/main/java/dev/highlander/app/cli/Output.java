package dev.highlander.app.cli;

import dev.highlander.console.model.EventView;
import dev.highlander.cron.internal.TimeZones;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prints the messages of a long-running command. Thread-safe. */
public final class Output {
    private static final Logger LOG = LoggerFactory.getLogger("highlander");
    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter MILLIS = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);

    // Guarded by this; null if all messages go to the log.
    private final @Nullable PrintWriter out;
    // Guarded by this; null unless lines are held back.
    private @Nullable List<String> held;

    /** Prints to this writer. */
    public Output(PrintWriter out) {
        this.out = out;
    }

    private Output() {
        this.out = null;
    }

    /** Writes the messages to the log instead. Cluster events are left out, because the cluster stores them. */
    public static Output logged() {
        return new Output();
    }

    /** Holds lines back until {@link #release}. */
    public synchronized void hold() {
        held = new ArrayList<>();
    }

    /** Runs {@code first}, and then prints the lines that were held back. */
    public synchronized void release(Runnable first) {
        List<String> lines = held == null ? List.of() : held;
        held = null;
        first.run();
        lines.forEach(this::line);
    }

    /** Prints a line. */
    public synchronized void line(String text) {
        if (held != null) {
            held.add(text);
        } else if (out == null) {
            LOG.info("{}", text.strip());
        } else {
            out.println(Printable.text(text));
            out.flush();
        }
    }

    /** Prints a line that the journal files as a warning. */
    public void warning(String text) {
        line(out == null ? text : Journal.warningPrefix() + text);
    }

    /** Prints a cluster event. */
    public void event(EventView event) {
        if (out == null) {
            return;
        }
        String times = event.count() > 1 ? " (x" + event.count() + ")" : "";
        String text = "%s  %-9s %-22s %-38s %s%s".formatted(at(SECONDS, event.at()), event.warning() ? "warning" : "",
                event.reason(),
                event.subject(), Printable.line(event.message()), times);
        if (event.warning()) {
            warning(text);
        } else {
            line(text);
        }
    }

    /** Prints a change of leadership, with its time in milliseconds. */
    public void leadership(Instant at, String text) {
        line(out == null ? text : at(MILLIS, at) + "  " + text);
    }

    private static String at(DateTimeFormatter format, Instant at) {
        return format.format(TimeZones.local(at, ZoneId.systemDefault()));
    }
}
