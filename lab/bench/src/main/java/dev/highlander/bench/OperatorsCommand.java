package dev.highlander.bench;

import dev.highlander.bench.operators.Arrangement;
import dev.highlander.bench.operators.OperatorsOptions;
import dev.highlander.bench.operators.OperatorsReport;
import dev.highlander.bench.operators.OperatorsRun;
import dev.highlander.bench.server.JvmFlags;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench operators}: compares ways to run several replicas of an operator. */
@Command(name = "operators", mixinStandardHelpOptions = true, description = {
    "Compares ways to run an operator more than once: leader election, static shards, ShardedReconciler.",
    "Real replicas run on a temporary cluster: one is added under load, one is paused for longer than "
            + "its lease, one is killed. It reports how long changes waited, and what two replicas did at once."}, footer = {
                "",
                "Examples:",
                "  highlander bench operators                         all three, in four minutes or so",
                "  highlander bench operators --arrangements sharded --span 10",
                "                                                     one of them, for a first look",
                "  highlander bench operators --rate 150              more than one replica can do",
                "  highlander bench operators --out result.json       also as JSON", "",
                "Exit code 0 if all was measured, whatever was found, 1 if the cluster failed, 2 for a usage error."})
public final class OperatorsCommand implements Callable<Integer> {
    private static final int SHORTEST_SPAN = 10;
    private static final int MOST = 100_000;

    @Option(names = "--arrangements", paramLabel = "NAME", split = ",", description = "Which: leader, static, sharded. Default: all.")
    List<Arrangement> arrangements = List.of(Arrangement.values());

    @Option(names = "--span", paramLabel = "SECONDS", defaultValue = "18", description = "How long each event is watched, at least 10. Default: ${DEFAULT-VALUE}.")
    int span;

    @Option(names = "--objects", paramLabel = "N", defaultValue = "300", description = "How many objects there are. Default: ${DEFAULT-VALUE}.")
    int objects;

    @Option(names = "--rate", paramLabel = "N", defaultValue = "60", description = "How many of them change in a second. Default: ${DEFAULT-VALUE}.")
    int rate;

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        Arguments arguments = new Arguments(spec);
        arguments.within("--span", span, SHORTEST_SPAN, MOST);
        arguments.within("--objects", objects, 1, MOST);
        arguments.within("--rate", rate, 1, MOST);
        OperatorsOptions options = new OperatorsOptions(arrangements, Duration.ofSeconds(span), objects, rate,
                JvmFlags.inherited(true));
        return new ReportedRun(spec, out).call("highlander-bench-operators-", context -> {
            OperatorsRun run = new OperatorsRun(options, context.folder(), context.time(), InstantSource.system(),
                    context.progress());
            return context.measure(run::run, () -> report(run.report()));
        });
    }

    private static ReportedRun.Report report(OperatorsReport report) {
        return new ReportedRun.Report(report.table(), report::json);
    }
}
