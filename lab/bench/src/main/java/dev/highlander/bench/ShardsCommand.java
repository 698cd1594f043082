package dev.highlander.bench;

import dev.highlander.bench.shards.ShardsReport;
import dev.highlander.bench.shards.ShardsRun;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench shards}: benchmarks key lookup, shard managers and workers. */
@Command(name = "shards", mixinStandardHelpOptions = true, description = {
    "Benchmarks shards: key look-up, manager and worker throughput, a key's pause in a move or "
            + "after a worker's loss, and the balance of each strategy."}, footer = {
                "", "Examples:",
                "  highlander bench shards                             1,000 workers and 20,000 keys, in a minute or so",
                "  highlander bench shards --quick                     a fifth of everything",
                "  highlander bench shards --keys 100000 --out result.json",
                "",
                "Exit code 0 if all was measured, whether or not the targets are met, 1 if something did not happen, 2 if",
                "the command line is invalid."})
public final class ShardsCommand implements Callable<Integer> {
    private static final int WORKERS = 1000;
    private static final int KEYS = 20_000;
    private static final int MOST_KEYS = 200_000;

    @Option(names = "--quick", description = "A fifth of everything.")
    boolean quick;

    @Option(names = "--workers", paramLabel = "N", description = "How many workers a manager has. Default: 1000.")
    @Nullable
    Integer workers;

    @Option(names = "--keys", paramLabel = "N", description = "How many keys a worker processes. Default: 20000.")
    @Nullable
    Integer keys;

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        int manyWorkers = number("--workers", workers, WORKERS, 2, WORKERS);
        int manyKeys = number("--keys", keys, KEYS, 100, MOST_KEYS);
        return new ReportedRun(spec, out).call("highlander-bench-shards-", context -> {
            ShardsRun run = new ShardsRun(manyWorkers, manyKeys, context.time(), InstantSource.system(),
                    context.progress());
            return context.measure(run::run, () -> report(run.report()));
        });
    }

    private static ReportedRun.Report report(ShardsReport report) {
        return new ReportedRun.Report(report.table(), report::json);
    }

    private int number(String option, @Nullable Integer given, int usual, int least, int most) {
        return new Arguments(spec).within(option, given != null ? given : quick ? usual / 5 : usual, least, most);
    }
}
