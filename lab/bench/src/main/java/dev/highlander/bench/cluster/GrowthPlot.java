package dev.highlander.bench.cluster;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Draws CPU and memory per pod against the size of the cluster, on white so that it reads on light and dark pages. */
final class GrowthPlot {
    private static final int PANEL = 420;
    private static final int LEFT = 62;
    private static final int RIGHT = 396;
    private static final int TOP = 62;
    private static final int BOTTOM = 232;
    /** Between the ends of the horizontal axis and the outermost points. */
    private static final int INSET = 30;
    private static final int MAX_GRID_STEPS = 5;
    private static final String BLUE = "#4477aa";
    private static final String ORANGE = "#bb5500";

    private final List<GrowthSample> samples;
    private final StringBuilder svg = new StringBuilder();

    private record Series(String name, String colour, ToDoubleFunction<GrowthSample> value) {}

    private GrowthPlot(List<GrowthSample> samples) {
        this.samples = samples;
    }

    /** Draws one or more samples, given in ascending size. */
    static String svg(List<GrowthSample> samples) {
        GrowthPlot plot = new GrowthPlot(samples);
        plot.add("<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='296' font-family='sans-serif' "
                + "font-size='12' text-anchor='middle' fill='#222222'>", 2 * PANEL);
        plot.add("<title>CPU and memory per pod against the size of the cluster</title>");
        plot.add("<rect width='100%%' height='100%%' rx='6' fill='white'/>");
        plot.panel(0, "CPU until a pod runs, without the JIT compilers", "ms per pod",
                List.of(new Series("server", BLUE, GrowthSample::netCpuPerPod),
                        new Series("of which garbage collection",
                                ORANGE, one -> one.millisPerPod(one.cpu().collector()))));
        plot.panel(PANEL, "Memory, net of the empty server", "KiB per pod",
                List.of(new Series("resident", BLUE, GrowthSample::netResidentPerPod),
                        new Series("live heap", ORANGE, GrowthSample::netHeapPerPod)));
        plot.add("</svg>");
        return plot.svg.toString();
    }

    private void panel(int offset, String title, String unit, List<Series> all) {
        double highest = all.stream().flatMapToDouble(one -> samples.stream().mapToDouble(one.value)).max().orElse(0);
        double step = gridStep(highest * 1.1);
        int steps = Math.max(1, (int) Math.ceil(highest * 1.1 / step));
        add("<g transform='translate(%d)'>", offset);
        add("<text x='%d' y='22' font-weight='bold'>%s</text>", (LEFT + RIGHT) / 2, title);
        axes(unit, step, steps);
        for (int i = 0; i < all.size(); i++) {
            Series series = all.get(i);
            add("<text x='%d' y='44' text-anchor='start' fill='%s'>&#9679; %s</text>", LEFT + INSET + 90 * i,
                    series.colour, series.name);
            curve(series, steps * step);
        }
        add("</g>");
    }

    private void axes(String unit, double step, int steps) {
        for (int i = 0; i <= steps; i++) {
            double y = y(i, steps);
            add("<path d='M%d %.1fH%d' stroke='%s'/>", LEFT, y, RIGHT, i == 0 ? "#222222" : "#e4e4e4");
            add("<text x='%d' y='%.1f' text-anchor='end'>%s</text>", LEFT - 6, y + 4,
                    step < 1 ? String.format(Locale.ROOT, "%.1f", i * step) : Long.toString(Math.round(i * step)));
        }
        add("<text transform='translate(22 %d) rotate(-90)'>%s</text>", (TOP + BOTTOM) / 2, unit);
        for (GrowthSample sample : samples) {
            add("<text x='%.1f' y='%d'>%,d</text>", x(sample), BOTTOM + 17, sample.nodes());
            add("<text x='%.1f' y='%d' fill='#666666'>%,d</text>", x(sample), BOTTOM + 32, sample.pods());
        }
        add("<text x='%d' y='%d'>nodes and <tspan fill='#666666'>pods</tspan> (logarithmic)</text>", (LEFT + RIGHT) / 2,
                BOTTOM + 52);
    }

    private void curve(Series series, double top) {
        StringBuilder points = new StringBuilder();
        for (GrowthSample sample : samples) {
            double value = series.value.applyAsDouble(sample);
            double y = y(Math.max(0, value), top);
            points.append(String.format(Locale.ROOT, "%.1f,%.1f ", x(sample), y));
            add("<circle cx='%.1f' cy='%.1f' r='3.5' fill='%s'/>", x(sample), y, series.colour);
            add("<text x='%.1f' y='%.1f' fill='%s'>%.3g</text>", x(sample), y - 8, series.colour, value);
        }
        add("<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>", points.toString().strip(),
                series.colour);
    }

    private double x(GrowthSample sample) {
        double smallest = samples.getFirst().nodes();
        double share = samples.size() == 1
                ? 0.5
                : Math.log(sample.nodes() / smallest) / Math.log(samples.getLast().nodes() / smallest);
        return LEFT + INSET + share * (RIGHT - LEFT - 2 * INSET);
    }

    private static double y(double value, double top) {
        return BOTTOM - value / top * (BOTTOM - TOP);
    }

    /** The smallest of 0.1, 0.2, 0.5, 1, 2, 5 and so on that reaches the value in {@link #MAX_GRID_STEPS}. */
    private static double gridStep(double value) {
        for (double power = 0.1;; power *= 10) {
            for (int factor : new int[]{1, 2, 5}) {
                if (factor * power * MAX_GRID_STEPS >= value) {
                    return factor * power;
                }
            }
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not on the class path
    private void add(String format, Object... arguments) {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
