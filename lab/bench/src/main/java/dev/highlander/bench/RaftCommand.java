package dev.highlander.bench;

import dev.highlander.bench.raft.RaftBenchOptions;
import dev.highlander.bench.raft.RaftJson;
import dev.highlander.bench.raft.RaftPhase;
import dev.highlander.bench.raft.RaftReport;
import dev.highlander.bench.raft.RaftRun;
import dev.highlander.bench.raft.RaftTable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench raft}: benchmarks three Raft nodes in separate processes, and compares them with etcd. */
@Command(name = "raft", mixinStandardHelpOptions = true, description = {
    "Benchmarks three Raft nodes, each in its own process.",
    "It measures the write outage when the leader is killed or transfers leadership, the idle cost, "
            + "and write throughput, beside etcd if it is installed. The nodes run on "
            + "loopback, with temporary certificates."}, footer = {"", "Examples:",
                "  highlander bench raft                                everything, in a quarter of an hour or so",
                "  highlander bench raft --quick                        a short run, in some minutes",
                "  highlander bench raft --phases fail-over --runs 50   fifty kills of the leader, and fifty with another node",
                "                                                       restarted a second before",
                "  highlander bench raft --phases writes --clients 1,16,256 --out raft.json",
                "                                                       writes only, also as JSON", "",
                "Exit code 0 if everything available was measured, whether or not the targets are met, 1 if a process",
                "failed, 2 for a usage error."})
public final class RaftCommand implements Callable<Integer> {
    private static final int MOST = 10_000;
    private static final int MOST_WRITES = 1_000_000;
    private static final int LONGEST_SECONDS = 600;
    private static final int LONGEST_VALUE = 65_536;

    @Option(names = "--quick", description = "A short run.")
    boolean quick;

    @Option(names = "--phases", paramLabel = "PHASE", split = ",", description = "What to measure: fail-over, transfer, idle, writes. Default: all.")
    @Nullable
    List<String> phases;

    @Option(names = "--runs", paramLabel = "N", description = "How often the leader is killed, in each of the two ways. Default: 20.")
    @Nullable
    Integer runs;

    @Option(names = "--transfers", paramLabel = "N", description = "How often leadership is handed over. Default: 20.")
    @Nullable
    Integer transfers;

    @Option(names = "--idle", paramLabel = "SECONDS", description = "The length of the idle phase. Default: 20.")
    @Nullable
    Integer idle;

    @Option(names = "--writing", paramLabel = "SECONDS", description = "How long each row of writes takes, after a warm-up as long. Default: 5.")
    @Nullable
    Integer writing;

    @Option(names = "--warm-up", paramLabel = "WRITES", description = "How many writes a lone writer makes between the cold and the warm rows. Default: 10000.")
    @Nullable
    Integer warmUp;

    @Option(names = "--clients", paramLabel = "N", split = ",", defaultValue = "1,64", description = "The numbers of concurrent clients. Default: ${DEFAULT-VALUE}.")
    List<Integer> clients = List.of();

    @Option(names = "--value-bytes", paramLabel = "N", defaultValue = "100", description = "The size of each written value. Default: ${DEFAULT-VALUE}.")
    int valueBytes;

    @Option(names = "--seed", paramLabel = "SEED", defaultValue = "1", description = "The random seed for the timing of kills. Default: ${DEFAULT-VALUE}.")
    long seed;

    @Mixin
    PeerJars peers = new PeerJars();

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        Arguments arguments = new Arguments(spec);
        RaftBenchOptions options = options(arguments);
        Path libraries = peers.find(arguments);
        return new ReportedRun(spec, out).call("highlander-bench-raft-logs-", context -> {
            RaftRun run = new RaftRun(options, libraries, context.folder(), context.time(), InstantSource.system(),
                    context.progress());
            context.soFar().accept(() -> report(run.report()));
            RaftReport report = run.run();
            return new ReportedRun.Outcome(report(report), report.hasFailed() ? 1 : 0);
        });
    }

    private static ReportedRun.Report report(RaftReport report) {
        return new ReportedRun.Report(RaftTable.of(report), () -> RaftJson.of(report));
    }

    private RaftBenchOptions options(Arguments arguments) {
        clients.forEach(count -> arguments.within("--clients", count, 1, MOST));
        arguments.within("--value-bytes", valueBytes, 1, LONGEST_VALUE);
        return new RaftBenchOptions(
                arguments.choices("--phases", phases, List.of(RaftPhase.values()), RaftPhase::id),
                arguments.count("--runs", runs, quick ? 3 : 20, MOST),
                arguments.count("--transfers", transfers, quick ? 5 : 20, MOST),
                Duration.ofSeconds(arguments.count("--idle", idle, quick ? 10 : 20, LONGEST_SECONDS)),
                Duration.ofSeconds(arguments.count("--writing", writing, quick ? 1 : 5, LONGEST_SECONDS)),
                arguments.count("--warm-up", warmUp, quick ? 200 : 10_000, MOST_WRITES), clients,
                valueBytes,
                seed);
    }
}
