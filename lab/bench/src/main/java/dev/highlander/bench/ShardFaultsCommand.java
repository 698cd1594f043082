package dev.highlander.bench;

import dev.highlander.bench.shards.faults.ShardFault;
import dev.highlander.bench.shards.faults.ShardFaultOptions;
import dev.highlander.bench.shards.faults.ShardFaultReport;
import dev.highlander.bench.shards.faults.ShardFaultSuite;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench shard-faults}: injects faults into real shard workers and managers. */
@Command(name = "shard-faults", mixinStandardHelpOptions = true, description = {
    "Injects faults into shard workers and managers.",
    "They run as separate processes, and are killed, paused, drained and scaled while objects change. A "
            + "receiver to which all workers send detects an object that two process at once, or that none does."}, footer = {
                "", "Examples:", "  highlander bench shard-faults",
                "  highlander bench shard-faults --faults kill,pause --lease 3",
                "  highlander bench shard-faults --workers 10 --objects 5000 --changes 500", "",
                "Exit code 0 if every guarantee held, 1 if one was violated, 2 for a usage error."})
public final class ShardFaultsCommand implements Callable<Integer> {
    private static final int LEAST_WORKERS = 4;
    private static final int MOST_CHANGES = 1000;

    @Option(names = "--faults", paramLabel = "FAULT", split = ",", description = "Which faults: kill, pause, drain, scale, manager-planning, manager-preparation, manager-transfer, "
            + "manager-verification, manager-cleanup. Default: all.")
    @Nullable
    List<String> faults;

    @Option(names = "--workers", paramLabel = "N", defaultValue = "10", description = "The number of workers when scaled up. Default: ${DEFAULT-VALUE}.")
    int workers;

    @Option(names = "--lease", paramLabel = "SECONDS", defaultValue = "5", description = "How long a silent worker keeps its keys. Raise it on a busy machine. Default: ${DEFAULT-VALUE}.")
    int lease;

    @Option(names = "--objects", paramLabel = "N", defaultValue = "1000", description = "How many objects there are. Default: ${DEFAULT-VALUE}.")
    int objects;

    @Option(names = "--changes", paramLabel = "N", defaultValue = "100", description = "How many of them change in a second. Default: ${DEFAULT-VALUE}.")
    int changes;

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        require(workers >= LEAST_WORKERS, "--workers " + workers + ": expected at least " + LEAST_WORKERS);
        require(lease >= 1, "--lease " + lease + ": expected at least 1");
        require(objects >= 1, "--objects " + objects + ": expected at least 1");
        require(changes >= 1 && changes <= MOST_CHANGES,
                "--changes " + changes + ": expected 1 to " + MOST_CHANGES);
        ShardFaultOptions options = new ShardFaultOptions(
                new Arguments(spec).choices("--faults", faults, List.of(ShardFault.values()), ShardFault::id), workers,
                Duration.ofSeconds(lease), objects,
                changes);
        return new ReportedRun(spec, out).call("highlander-bench-shard-faults-", context -> {
            ShardFaultReport report = new ShardFaultSuite(options, context.folder(), context.time(),
                    context.progress()).run();
            return new ReportedRun.Outcome(new ReportedRun.Report(report.table(), report::json),
                    report.isClean() ? 0 : 1);
        });
    }

    private void require(boolean right, String message) {
        if (!right) {
            throw new Arguments(spec).usageError(message);
        }
    }
}
