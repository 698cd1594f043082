package dev.highlander.bench;

import dev.highlander.bench.cluster.ClusterOptions;
import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.cluster.ClusterRun;
import dev.highlander.bench.cluster.GrowthRun;
import dev.highlander.bench.server.JvmFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench cluster}: benchmarks a whole cluster with many simulated nodes. */
@Command(name = "cluster", mixinStandardHelpOptions = true, description = {
    "Benchmarks a whole cluster: scheduling on simulated nodes, a Deployment's rollout, memory and restart time.",
    "It starts a temporary cluster in a separate process."}, footer = {
        "", "Examples:",
        "  highlander bench cluster                            1,000 nodes, 15,000 pods, in a minute or so",
        "  highlander bench cluster --quick                    a tenth of everything",
        "  highlander bench cluster --nodes 5000 --pods 20000 --total 30000",
        "                                                      more of everything",
        "  highlander bench cluster --growth --svg growth.svg  CPU and memory per pod at 500 and 5,000 nodes",
        "  highlander bench cluster --out result.json          also as JSON", "",
        "Exit code 0 if all was measured, whether or not the targets are met, 1 if the cluster failed, 2 if the",
        "command line is invalid."})
public final class ClusterCommand implements Callable<Integer> {
    private static final int MOST = 1_000_000;
    private static final int MAX_NODES = 50_000;

    @Option(names = "--quick", description = "A tenth of everything.")
    boolean quick;

    @Option(names = "--nodes", paramLabel = "N", description = "How many simulated nodes. Default: 1000.")
    @Nullable
    Integer nodes;

    @Option(names = "--pods", paramLabel = "N", description = "How many pods are bound. Default: 5000.")
    @Nullable
    Integer pods;

    @Option(names = "--replicas", paramLabel = "N", description = "How many replicas the Deployment has; 0 for none. Default: 1000.")
    @Nullable
    Integer replicas;

    @Option(names = "--total", paramLabel = "N", description = "How many pods exist before binding is measured; memory is reported for this number. Default: 10000.")
    @Nullable
    Integer total;

    @Option(names = "--growth", arity = "0..1", split = ",", fallbackValue = "500,5000", paramLabel = "NODES", description = "Instead, compare CPU and memory per pod in clusters of these sizes, with 30 varied pods per node. Linux only. Default: 500,5000.")
    @Nullable
    List<Integer> growth;

    @Option(names = "--svg", paramLabel = "FILE", description = "With --growth, also write the plot as SVG.")
    @Nullable
    Path svg;

    @Mixin
    ResultFile out = new ResultFile();

    @Option(names = "--jfr", paramLabel = "DIR", description = "Write a flight recording of each start there, named by process.")
    @Nullable
    Path recordings;

    @Option(names = "--start-up-cache", negatable = true, defaultValue = "true", fallbackValue = "true", description = "Start the cluster with this process's start-up cache (AOT), as the launcher does. Default: on.")
    boolean startUpCache = true;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (growth != null) {
            return growth(sizes(growth));
        }
        if (svg != null) {
            throw new Arguments(spec).usageError("--svg " + svg + ": only --growth has a plot; add --growth");
        }
        ClusterOptions options = new ClusterOptions(number("--nodes", nodes, 1000, 1), number("--pods", pods, 5000, 1),
                number("--replicas", replicas, 1000, 0), number("--total", total, 10_000, 1), flags());
        return new ReportedRun(spec, out).call("highlander-bench-cluster-", context -> {
            if (recordings != null) {
                Files.createDirectories(recordings);
            }
            ClusterRun run = new ClusterRun(options, context.folder(), context.time(), InstantSource.system(),
                    context.progress());
            return context.measure(run::run, () -> report(run.report()));
        });
    }

    private int growth(List<Integer> sizes) throws InterruptedException {
        Arguments arguments = new Arguments(spec);
        if (nodes != null || pods != null || replicas != null || total != null) {
            throw arguments
                    .usageError("--growth sets the sizes itself; remove --nodes, --pods, --replicas and --total");
        }
        if (svg != null && !ResultFile.isWritable(svg)) {
            throw arguments.usageError("--svg " + svg + ": expected a file in a directory that exists");
        }
        if (!Files.isDirectory(Path.of("/proc/self/task"))) {
            throw arguments.usageError("--growth needs Linux, where it reads the CPU time of threads");
        }
        return new ReportedRun(spec, out).call("highlander-bench-cluster-", context -> {
            if (recordings != null) {
                Files.createDirectories(recordings);
            }
            GrowthRun run = new GrowthRun(sizes, flags(), context.folder(), context.time(), InstantSource.system(),
                    context.progress());
            return context.measure(() -> {
                run.run();
                if (svg != null) {
                    Files.writeString(svg, run.report().svg());
                }
            }, () -> report(run.report().figures()));
        });
    }

    private List<Integer> sizes(List<Integer> given) {
        Arguments arguments = new Arguments(spec);
        int divisor = quick ? 10 : 1;
        int step = divisor * GrowthRun.NODES_PER_NAMESPACE;
        for (int size : given) {
            if (arguments.within("--growth", size, divisor * GrowthRun.MIN_NODES, MAX_NODES) % step != 0) {
                throw arguments.usageError("--growth " + size + ": expected a multiple of " + step);
            }
        }
        return given.stream().map(size -> size / divisor).distinct().sorted().toList();
    }

    private static ReportedRun.Report report(ClusterReport report) {
        return new ReportedRun.Report(report.table(), report::json);
    }

    private List<String> flags() {
        return JvmFlags.recorded(JvmFlags.inherited(startUpCache), recordings, "%p");
    }

    private int number(String option, @Nullable Integer given, int usual, int least) {
        return new Arguments(spec).within(option, given != null ? given : quick ? usual / 10 : usual, least, MOST);
    }
}
