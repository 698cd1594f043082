package dev.highlander.bench.cluster;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.cluster.ClusterReport.Row;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The figures of each cluster size, and the ratios of the largest to the smallest. */
public final class GrowthReport {
    private static final double MAX_RATIO = 1.3;
    private static final double MEBI = 1 << 20;

    /**
     * The values that are compared between sizes. The JIT compilers and the empty server cost about the same at any
     * size, so ratios that include them understate the growth.
     */
    private static final List<Figure> PER_POD = List.of(
            new Figure("cpu", "CPU per pod", "ms", one -> one.millisPerPod(one.cpu().total())),
            new Figure("cpu-net", "CPU per pod, without the JIT compilers", "ms", GrowthSample::netCpuPerPod),
            new Figure("heap", "live heap per pod", "KiB", one -> one.kibPerPod(one.full().liveHeap())),
            new Figure("heap-net", "live heap per pod, net of the empty server", "KiB", GrowthSample::netHeapPerPod),
            new Figure("resident", "resident per pod", "KiB", one -> one.kibPerPod(one.full().resident())),
            new Figure("resident-net", "resident per pod, net of the empty server", "KiB",
                    GrowthSample::netResidentPerPod));
    private static final List<Figure> OTHERS = List.of(
            new Figure("gc", "CPU per pod in garbage collection", "ms", one -> one.millisPerPod(one.cpu().collector())),
            new Figure("elapsed", "until all pods run", "s", one -> one.elapsed().toMillis() / 1e3),
            new Figure("idle", "idle CPU, of one core", "%", one -> 100 * one.idleCores()),
            new Figure("heap-total", "live heap", "MiB", one -> one.full().liveHeap() / MEBI),
            new Figure("resident-total", "resident", "MiB", one -> one.full().resident() / MEBI),
            new Figure("stored", "stored", "MiB", one -> one.full().stored() / MEBI),
            new Figure("quota", "storage quota", "MiB", one -> one.full().quota() / MEBI));

    private final Instant began;
    private final Machine machine;
    private final int warmUpPods;
    private final List<GrowthSample> samples;

    private record Figure(String id, String what, String unit, ToDoubleFunction<GrowthSample> value) {
        Row at(GrowthSample sample) {
            return Row.of(id + "-" + sample.nodes(), String.format(Locale.ROOT, "%,d nodes: %s", sample.nodes(), what),
                    value.applyAsDouble(sample), unit);
        }
    }

    GrowthReport(Instant began, Machine machine, int warmUpPods, List<GrowthSample> samples) {
        this.began = began;
        this.machine = machine;
        this.warmUpPods = warmUpPods;
        this.samples = List.copyOf(samples);
    }

    /** The results as rows for the table and the JSON. */
    public ClusterReport figures() {
        List<Row> rows = new ArrayList<>();
        for (GrowthSample sample : samples) {
            PER_POD.forEach(figure -> rows.add(figure.at(sample)));
            OTHERS.forEach(figure -> rows.add(figure.at(sample)));
        }
        if (samples.size() > 1) {
            for (Figure figure : PER_POD) {
                double smallest = figure.at(samples.getFirst()).value();
                // In a tiny cluster, noise can exceed a net figure.
                if (smallest > 0) {
                    rows.add(Row.of(figure.id + "-ratio", "largest / smallest: " + figure.what,
                            figure.at(samples.getLast()).value() / smallest, "").atMost(MAX_RATIO));
                }
            }
        }
        int podsPerNode = NamespaceMix.PODS / GrowthRun.NODES_PER_NAMESPACE;
        return new ClusterReport(began, machine, String.format(Locale.ROOT,
                "A new cluster for each size, with %d pods per simulated node, after a warm-up with %,d pods that are deleted again.",
                podsPerNode, warmUpPods), Map.of("podsPerNode", podsPerNode, "warmUpPods", warmUpPods), rows);
    }

    /** CPU and memory per pod against the size of the cluster. */
    public String svg() {
        return GrowthPlot.svg(samples);
    }
}
