package dev.highlander.console.internal;

import dev.highlander.console.model.Spans;
import dev.highlander.console.model.Timeline;
import dev.highlander.console.model.Timeline.Entry;
import dev.highlander.console.model.WorkloadStatusView;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws the newest periods of a timeline as a self-contained SVG image, with the lanes of the page's chart. It has a background of its own, so it is
 * legible on any page, and no style sheet, which the console's content security policy would block.
 */
public final class TimelineSvg {
    private static final int PERIODS = 10;
    private static final int WIDTH = 880;
    private static final int MARGIN = 20;
    private static final int LANES_TOP = 76;
    private static final int LANE_HEIGHT = 30;
    private static final int LINE_HEIGHT = 20;
    /** A generous width of a character, as the reader's font is unknown. */
    private static final int CHARACTER = 8;
    private static final int LONGEST_LABEL = 44;
    private static final int LONGEST_LINE = 120;
    /** Keeps a gap of milliseconds visible beside a period of days. */
    private static final double THINNEST_BAR = 3;
    /** The width of a period one of whose ends was not observed. */
    private static final double OPEN_BAR = 24;
    private static final String INK = "#1c2123";
    private static final String QUIET = "#62696b";
    private static final String SHEET = "#fdfdfb";
    private static final Map<String, String> COLOURS = Map.of("held", "#1b7150", "gap", "#8a5a00", "overlap",
            "#a8322a");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final StringBuilder body = new StringBuilder();
    private final Instant now;
    /** Whether the workload is a cron job, whose gaps are not outages. */
    private final boolean scheduled;
    /** Oldest first. */
    private final List<Entry> periods;
    private final Instant first;
    private final Instant last;
    private final int lanesLeft;

    private TimelineSvg(Timeline timeline, boolean scheduled, Instant now) {
        this.now = now;
        this.scheduled = scheduled;
        this.periods = timeline.entries().stream().limit(PERIODS)
                .filter(period -> period.from().isPresent() || end(period).isPresent()).toList().reversed();
        List<Instant> times = periods.stream()
                .flatMap(period -> Stream.concat(period.from().stream(), end(period).stream())).sorted().toList();
        this.first = times.isEmpty() ? now : times.getFirst();
        this.last = times.isEmpty() ? now : times.getLast();
        this.lanesLeft = 2 * MARGIN + CHARACTER * periods.stream()
                .mapToInt(period -> Math.min(LONGEST_LABEL, lane(period).length())).max().orElse(0);
    }

    public static String draw(WorkloadStatusView workload, Timeline timeline, Instant now) {
        TimelineSvg image = new TimelineSvg(timeline, workload.kind() == WorkloadStatusView.Kind.CRON_JOB, now);
        String title = "Ownership timeline of " + workload.namespace() + "/" + workload.name();
        image.text(MARGIN, 34, INK, "font-size=\"16\" font-weight=\"600\"", shortened(title, 90));
        image.text(MARGIN, 56, timeline.verdict().equals("overlap") ? COLOURS.getOrDefault("overlap", INK) : INK, "",
                shortened(timeline.summary(), LONGEST_LINE));
        int height = image.periods.isEmpty() ? LANES_TOP : image.notes(image.axis(image.lanes()));
        return String.format(Locale.ROOT, """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d" role="img" \
                font-family="system-ui, 'Segoe UI', Helvetica, Arial, sans-serif" font-size="13">
                <title>%3$s</title>
                <rect x="0.5" y="0.5" width="%4$d" height="%5$d" rx="10" fill="%6$s" stroke="#c9c7bf"/>
                %7$s</svg>
                """, WIDTH, height, escaped(title), WIDTH - 1, height - 1, SHEET, image.body);
    }

    /**
     * Draws a lane for each pod and node, then one for each kind of period without a single holder. Returns the y
     * coordinate below them.
     */
    private int lanes() {
        Map<String, List<Entry>> lanes = periods.stream().sorted(Comparator.comparing(period -> !isHeld(period)))
                .collect(Collectors.groupingBy(this::lane, LinkedHashMap::new, Collectors.toList()));
        int y = LANES_TOP;
        for (Map.Entry<String, List<Entry>> lane : lanes.entrySet()) {
            text(MARGIN, y + 16, INK, "", shortened(lane.getKey(), LONGEST_LABEL));
            rectangle(lanesLeft, y, WIDTH - MARGIN - lanesLeft, "#eeece6", "");
            for (Entry period : lane.getValue()) {
                bar(period, y);
            }
            y += LANE_HEIGHT;
        }
        return y;
    }

    private void bar(Entry period, int y) {
        Optional<Double> from = period.from().map(this::x);
        Optional<Double> to = end(period).map(this::x);
        String colour = COLOURS.getOrDefault(type(period), QUIET);
        if (from.isEmpty() || to.isEmpty()) {
            rectangle(from.orElseGet(() -> to.orElseThrow() - OPEN_BAR), y, OPEN_BAR, colour,
                    "fill-opacity=\"0.2\" stroke=\"" + colour + "\" stroke-dasharray=\"3 2\"");
            return;
        }
        double width = Math.max(THINNEST_BAR, to.get() - from.get());
        rectangle(from.get(), y, width, colour, "");
        Stream<String> labels = isHeld(period)
                ? period.epoch().stream().flatMap(epoch -> Stream.of("epoch " + epoch, epoch.toString()))
                : length(period).stream();
        labels.filter(label -> (label.length() + 1) * CHARACTER < width).findFirst().ifPresent(
                label -> text(from.get() + width / 2, y + 16, SHEET, "text-anchor=\"middle\" font-size=\"12\"", label));
    }

    private int axis(int top) {
        text(lanesLeft, top + 12, QUIET, "font-size=\"12\"", TIME.format(first));
        text(WIDTH - MARGIN, top + 12, QUIET, "text-anchor=\"end\" font-size=\"12\"", TIME.format(last) + " UTC");
        return top + LINE_HEIGHT;
    }

    /** A line for each tenure that has ended, with what followed it. Returns the image's height. */
    private int notes(int top) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < periods.size(); i++) {
            Entry period = periods.get(i);
            if (isHeld(period) && !period.ongoing()) {
                Optional<Entry> gap = periods.stream().skip(i + 1L).findFirst()
                        .filter(next -> type(next).equals("gap") && !next.ongoing());
                lines.add(period.pod() + ": " + (period.message().isEmpty() ? period.reason() : period.message())
                        + gap.flatMap(this::length).map(length -> ". Gap: " + length).orElse(""));
            }
        }
        int y = top;
        for (String line : lines) {
            y += LINE_HEIGHT;
            text(MARGIN, y, QUIET, "", shortened(line, LONGEST_LINE));
        }
        return y + MARGIN;
    }

    /** Room is left at an edge that an open period reaches beyond. */
    private double x(Instant at) {
        double left = lanesLeft + (periods.stream().anyMatch(period -> period.from().isEmpty()) ? OPEN_BAR : 0);
        double right = WIDTH - MARGIN - (periods.stream().anyMatch(period -> end(period).isEmpty()) ? OPEN_BAR : 0);
        return left + (right - left) * Duration.between(first, at).toMillis()
                / Math.max(1, Duration.between(first, last).toMillis());
    }

    private Optional<Instant> end(Entry period) {
        return period.ongoing() ? Optional.of(now) : period.to();
    }

    private Optional<String> length(Entry period) {
        return period.from().flatMap(from -> end(period).map(to -> Duration.between(from, to))).map(span -> {
            if (!span.isPositive()) {
                return "< 1 s"; // container statuses have whole seconds
            }
            if (span.toSeconds() < 1) {
                return span.toMillis() + " ms";
            }
            return span.toMinutes() < 1
                    ? String.format(Locale.ROOT, "%.1f s", span.toMillis() / 1e3)
                    : Spans.exact(span);
        });
    }

    private String type(Entry period) {
        return scheduled && period.type().equals("gap") ? "idle" : period.type();
    }

    private String lane(Entry period) {
        return isHeld(period)
                ? period.pod() + (period.node().isEmpty() ? "" : " on " + period.node())
                : (type(period) + " " + period.slot()).strip();
    }

    private static boolean isHeld(Entry period) {
        return period.type().equals("held");
    }

    private void rectangle(double x, int y, double width, String fill, String attributes) {
        body.append(String.format(Locale.ROOT,
                "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"24\" rx=\"2\" fill=\"%s\" %s/>\n", x, y, width, fill,
                attributes));
    }

    private void text(double x, int y, String fill, String attributes, String text) {
        body.append(String.format(Locale.ROOT, "<text x=\"%.1f\" y=\"%d\" fill=\"%s\" %s>%s</text>\n", x, y, fill,
                attributes, escaped(text)));
    }

    /** Cuts the middle out, since generated names differ at their ends. */
    private static String shortened(String text, int most) {
        return text.length() <= most
                ? text
                : text.substring(0, most / 2 - 1) + "…" + text.substring(text.length() - most / 2);
    }

    /** XML has no way to write most control characters. */
    private static String escaped(String text) {
        return text.replaceAll("\\p{Cntrl}", " ").replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
