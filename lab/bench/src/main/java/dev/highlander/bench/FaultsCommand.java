package dev.highlander.bench;

import dev.highlander.bench.election.faults.Fault;
import dev.highlander.bench.election.faults.FaultOptions;
import dev.highlander.bench.election.faults.FaultReport;
import dev.highlander.bench.election.faults.FaultReportJson;
import dev.highlander.bench.election.faults.FaultReportTable;
import dev.highlander.bench.election.faults.FaultSuite;
import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.election.server.StoreUnderTest;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench faults}: injects faults into leader election on real stores, and checks for split brain. */
@Command(name = "faults", mixinStandardHelpOptions = true, description = {
    "Injects faults into leader election on real lease stores.",
    "Two contender processes write to a witness while they hold the lease. One of them, or the store, is killed, paused "
            + "or partitioned; the witness's history shows any split-brain, and how long there was no owner. Stores "
            + "are started temporarily, unless their addresses are given. A given store keeps some leases named "
            + "\"highlander-faults-…\" and is not restarted or stopped."}, footer = {"", "Examples:",
                "  highlander bench faults                               all faults on all stores, in half an hour or so",
                "  highlander bench faults --store redis --runs 20       one store, more often",
                "  highlander bench faults --faults kill,stop --ttl 0.5  two faults, leases of half a second",
                "  highlander bench faults --faults kill --no-fence      what leases guarantee without fencing",
                "  highlander bench faults --store postgres --database-url postgres://me:secret@10.0.0.1/leases",
                "                                                        an existing server",
                "  highlander bench faults --out faults.json             also as JSON", "",
                "Exit code 0 if every guarantee held, 1 if one was violated (a double effect, a repeated epoch, no takeover),",
                "2 for a usage error, 3 if every guarantee held but not all could be run."})
public final class FaultsCommand implements Callable<Integer> {
    private static final int MOST_RUNS = 10_000;

    @Option(names = "--store", paramLabel = "STORE", split = ",", description = "The stores: redis, postgres, kubernetes, sessions (Kubernetes Leases renewed as one). Default: all.")
    @Nullable
    List<String> stores;

    @Option(names = "--faults", paramLabel = "FAULT", split = ",", description = "Which faults: kill, stop, cut, cut-requests, cut-answers, sever, reset, flap, restart, crash, pause, slow, "
            + "full, hand-over. Default: all.")
    @Nullable
    List<String> faults;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "3", description = "Runs of each fault. Default: ${DEFAULT-VALUE}.")
    int runs;

    @Option(names = "--ttl", paramLabel = "SECONDS", defaultValue = "2", description = "The lease's TTL, 0.5 to 60. Default: ${DEFAULT-VALUE}.")
    double ttl;

    @Option(names = "--seed", paramLabel = "SEED", defaultValue = "1", description = "The random seed for the timing of faults. Default: ${DEFAULT-VALUE}.")
    long seed;

    @Option(names = "--no-fence", description = "Turn off fencing: the witness accepts every write.")
    boolean withoutFence;

    @Mixin
    ExternalStores given = new ExternalStores();

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        Arguments arguments = new Arguments(spec);
        FaultOptions options = options(arguments);
        List<StoreUnderTest> chosen = stores(arguments);
        return new ReportedRun(spec, out).call("highlander-bench-faults-", context -> {
            FaultReport report = new FaultSuite(options, context.folder(), context.time(), InstantSource.system(),
                    context.progress()).run(chosen);
            return ReportedRun.Outcome.ofSuite(
                    new ReportedRun.Report(FaultReportTable.of(report), () -> FaultReportJson.of(report)),
                    report.isClean(), report.isComplete());
        });
    }

    private FaultOptions options(Arguments arguments) {
        return new FaultOptions(arguments.choices("--faults", faults, List.of(Fault.values()), Fault::id),
                arguments.within("--runs", runs, 1, MOST_RUNS), arguments.timeToLive("--ttl", ttl), !withoutFence,
                seed);
    }

    private List<StoreUnderTest> stores(Arguments arguments) {
        List<StoreKind> kinds = arguments.choices("--store", stores, List.of(StoreKind.values()), StoreKind::id);
        given.checkAmong(kinds.stream().map(StoreKind::id).toList(), arguments);
        return kinds.stream().map(kind -> kind.at(given.address(kind, arguments))).toList();
    }
}
