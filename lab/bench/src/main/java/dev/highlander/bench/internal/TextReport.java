package dev.highlander.bench.internal;

import dev.highlander.bench.api.Aim;
import dev.highlander.bench.api.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Renders a benchmark's report as text. The first line describes the machine. */
public final class TextReport {
    private static final double GIBI = 1 << 30;
    private static final int MAX_VIOLATIONS = 20;

    private final StringBuilder text = new StringBuilder();

    public TextReport(Machine machine) {
        line(String.format(Locale.ROOT, "%d processors%s, %.0f GiB, %s, %s, load %.1f before the run",
                machine.processors(),
                machine.model().isEmpty() ? "" : " (" + machine.model() + ")", machine.memory() / GIBI,
                machine.system(), machine.java(), machine.load()));
    }

    public void line(String line) {
        text.append(line).append(System.lineSeparator());
    }

    /** Adds the last line, with the result and the time that the run took. */
    public void footer(String result, Duration elapsed) {
        line("%s in %s min %s s.".formatted(result, elapsed.toMinutes(), elapsed.toSecondsPart()));
    }

    /** Ends the report of a fault suite with its first violations and its verdict. */
    public void faultFooter(List<String> violations, boolean clean, boolean complete, Duration elapsed) {
        violations.stream().limit(MAX_VIOLATIONS).forEach(this::line);
        if (violations.size() > MAX_VIOLATIONS) {
            line(String.format(Locale.ROOT, "… and %,d more violations", violations.size() - MAX_VIOLATIONS));
        }
        String held = complete ? "Every guarantee held" : "Every guarantee held, with some faults not run,";
        footer(clean ? held : "A guarantee was VIOLATED", elapsed);
    }

    @Override
    public String toString() {
        return text.toString();
    }

    /** The last cell of a fault's row. */
    public static String faultRemark(List<String> broken, @Nullable String notRun) {
        List<String> remarks = new ArrayList<>(broken);
        if (notRun != null) {
            remarks.add("not run: " + notRun);
        }
        return remarks.isEmpty() ? "" : "  " + String.join(", ", remarks);
    }

    /** Whether a figure has stayed below its bound, to append to a row. */
    public static String verdict(Aim aim) {
        return String.format(Locale.ROOT, "  %s < %.0f%s %s", aim.what(), aim.bound(), aim.unit(),
                aim.reached() ? "reached" : "MISSED");
    }

    public static String whole(Optional<Double> value) {
        return value.map(number -> String.format(Locale.ROOT, "%,.0f", number)).orElse("-");
    }

    public static String tenths(Optional<Double> value) {
        return value.map(number -> String.format(Locale.ROOT, "%,.1f", number)).orElse("-");
    }

    public static String millis(Optional<Duration> duration) {
        return whole(duration.map(JsonReport::millis));
    }
}
