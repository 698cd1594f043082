package dev.highlander.app.lifecycle;

import dev.highlander.console.model.EventView;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a command that stays says to the person in front of it. Thread-safe. */
public final class Output {
    private static final Logger LOG = LoggerFactory.getLogger("highlander");
    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("HH:mm:ss");
    private static final DateTimeFormatter MILLIS = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    // Guarded by this; null if all is said in the log.
    private final @Nullable PrintWriter out;
    // Guarded by this; null unless lines are held back.
    private @Nullable List<String> held;

    /** Says it there. */
    public Output(PrintWriter out) {
        this.out = out;
    }

    private Output() {
        this.out = null;
    }

    /** Says it as records of the log, for who collects them; events of the cluster are left out, as the cluster has them. */
    public static Output logged() {
        return new Output();
    }

    /** Holds lines back until {@link #release}. */
    public synchronized void hold() {
        held = new ArrayList<>();
    }

    /** Prints what {@code first} says, then the lines that were held back. */
    public synchronized void release(Runnable first) {
        List<String> lines = held == null ? List.of() : held;
        held = null;
        first.run();
        lines.forEach(this::line);
    }

    /** Says a line. */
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

    /** Tells of an event of the cluster. */
    public void event(EventView event) {
        if (out == null) {
            return;
        }
        String times = event.count() > 1 ? " (x" + event.count() + ")" : "";
        line("%s  %-9s %-22s %-38s %s%s".formatted(at(SECONDS, event.at()), event.warning() ? "warning" : "",
                event.reason(),
                event.subject(), Printable.line(event.message()), times));
    }

    /** Tells of a change of leadership, to the millisecond. */
    public void leadership(Instant at, String text) {
        line(out == null ? text : at(MILLIS, at) + "  " + text);
    }

    private static String at(DateTimeFormatter format, Instant at) {
        return format.format(at.atZone(ZoneId.systemDefault()));
    }
}
