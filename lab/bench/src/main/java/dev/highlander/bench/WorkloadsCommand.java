package dev.highlander.bench;

import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.server.JvmFlags;
import dev.highlander.bench.workloads.NodeLossRun;
import dev.highlander.bench.workloads.WitnessRun;
import dev.highlander.bench.workloads.WorkloadsRun;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench workloads}: benchmarks the singleton controller with many workloads. */
@Command(name = "workloads", mixinStandardHelpOptions = true, description = {
    "Benchmarks the singleton controller with many process workloads: start compared with bare pods, idle cost and takeover.",
    "It starts a temporary cluster in a separate process."}, footer = {
        "", "Examples:",
        "  highlander bench workloads                          10,000 workloads, in two minutes or so",
        "  highlander bench workloads --quick                  1,000",
        "  highlander bench workloads --node-loss              1,000 guarded workloads lose a tenth of their nodes",
        "  highlander bench workloads --witness                one controller is the witness of 10,000 holders",
        "  highlander bench workloads --count 3000 --out result.json", "",
        "Exit code 0 if all was measured, whether or not the targets are met, 1 if the cluster failed or a guarded",
        "workload ran twice, 2 if the command line is invalid."})
public final class WorkloadsCommand implements Callable<Integer> {
    private static final int USUAL = 10_000;
    private static final int USUAL_GUARDED = 1_000;
    private static final int MOST = 100_000;

    @Option(names = "--quick", description = "A tenth of the workloads.")
    boolean quick;

    @Option(names = "--count", paramLabel = "N", description = "How many workloads. Default: 10000, or 1000 with --node-loss.")
    @Nullable
    Integer count;

    @Option(names = "--node-loss", description = "Measure instead how guarded workloads recover when a tenth of the nodes is lost at once.")
    boolean nodeLoss;

    @Option(names = "--witness", description = "Measure instead one controller as the witness of a tenth of that many guarded holders, and then of all.")
    boolean witness;

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (nodeLoss && witness) {
            throw new ParameterException(spec.commandLine(), "--node-loss and --witness are two runs; choose one");
        }
        int usual = nodeLoss ? USUAL_GUARDED : USUAL;
        int workloads = new Arguments(spec).within("--count", count != null ? count : quick ? usual / 10 : usual, 1,
                MOST);
        return new ReportedRun(spec, out).call("highlander-bench-workloads-", context -> {
            List<String> flags = JvmFlags.inherited(false);
            if (nodeLoss) {
                NodeLossRun run = new NodeLossRun(workloads, flags, context.folder(), context.time(),
                        InstantSource.system(), context.progress());
                return context.measure(run::run, () -> report(run.report()));
            }
            if (witness) {
                WitnessRun run = new WitnessRun(workloads, flags, context.folder(), context.time(),
                        InstantSource.system(), context.progress());
                return context.measure(run::run, () -> report(run.report()));
            }
            WorkloadsRun run = new WorkloadsRun(workloads, flags, context.folder(), context.time(),
                    InstantSource.system(), context.progress());
            return context.measure(run::run, () -> report(run.report()));
        });
    }

    private static ReportedRun.Report report(ClusterReport report) {
        return new ReportedRun.Report(report.table(), report::json);
    }
}
