package dev.highlander.bench;

import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.election.speed.Part;
import dev.highlander.bench.election.speed.SpeedJson;
import dev.highlander.bench.election.speed.SpeedOptions;
import dev.highlander.bench.election.speed.SpeedReport;
import dev.highlander.bench.election.speed.SpeedRun;
import dev.highlander.bench.election.speed.SpeedStore;
import dev.highlander.bench.election.speed.SpeedTable;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench election}: benchmarks leader election on each lease store, and compares it with other libraries. */
@Command(name = "election", mixinStandardHelpOptions = true, description = {
    "Benchmarks leader election on each lease store, beside Redisson, ShedLock and fabric8's LeaderElector.",
    "It measures lease latency, the gap after a hand-over, a kill or a partition, and the cost of holding leases.",
    "Stores are started temporarily, unless their addresses are given. A given store keeps some leases named "
            + "\"highlander-speed-…\", and a table \"shedlock\"."}, footer = {"", "Examples:",
                "  highlander bench election                              everything, in half an hour or so",
                "  highlander bench election --quick                      a short run, in some minutes",
                "  highlander bench election --store postgres --parts kill,hand-over --runs 20",
                "                                                         one store, some parts, more often",
                "  highlander bench election --store memory --parts cost --ownerships 10000",
                "                                                         the cost of 10,000 leases",
                "  highlander bench election --database-url postgres://me@10.0.0.1/leases --out x.json",
                "                                                         an existing server; also as JSON", "",
                "Exit code 0 if everything available was measured, whether or not the targets are met, 1 if a server",
                "failed, 2 for a usage error."})
public final class ElectionCommand implements Callable<Integer> {
    private static final List<String> ALL_STORES = Stream
            .concat(Stream.of("memory"), Arrays.stream(StoreKind.values()).map(StoreKind::id)).toList();
    private static final int MOST = 10_000;
    private static final int MOST_OPERATIONS = 1_000_000;
    private static final int MOST_OWNERSHIPS = 100_000;

    @Option(names = "--quick", description = "One short round, with at most 100 leases.")
    boolean quick;

    @Option(names = "--store", paramLabel = "STORE", split = ",", description = "The stores: memory, redis, postgres, kubernetes, sessions (Kubernetes Leases renewed as one). Default: all.")
    @Nullable
    List<String> stores;

    @Option(names = "--parts", paramLabel = "PART", split = ",", description = "What to measure: latency, hand-over, kill, partition, cost, succession. Default: all.")
    @Nullable
    List<String> parts;

    @Option(names = "--runs", paramLabel = "N", description = "The number of kills, and of partitions. Default: 9.")
    @Nullable
    Integer runs;

    @Option(names = "--hand-overs", paramLabel = "N", description = "How many planned hand-overs. Default: 60.")
    @Nullable
    Integer handOvers;

    @Option(names = "--operations", paramLabel = "N", description = "How many leases are taken, renewed and released in each round. Default: 500.")
    @Nullable
    Integer operations;

    @Option(names = "--ownerships", paramLabel = "N", split = ",", description = "The numbers of leases for cost; succession uses the largest. Default: 1,100,10000.")
    @Nullable
    List<Integer> ownerships;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds for each library. Default: 3.")
    @Nullable
    Integer rounds;

    @Option(names = "--ttl", paramLabel = "SECONDS", defaultValue = "2", description = "The TTL of leases that change owners, 0.5 to 60. Default: ${DEFAULT-VALUE}.")
    double ttl;

    @Option(names = "--held-ttl", paramLabel = "SECONDS", defaultValue = "15", description = "The TTL of leases that are held for cost, 0.5 to 60. Default: ${DEFAULT-VALUE}.")
    double heldTtl;

    @Option(names = "--seed", paramLabel = "SEED", defaultValue = "1", description = "The random seed for the timing of faults. Default: ${DEFAULT-VALUE}.")
    long seed;

    @Mixin
    ExternalStores given = new ExternalStores();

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
        SpeedOptions options = options(arguments);
        List<SpeedStore> chosen = stores(arguments);
        Path libraries = peers.find(arguments);
        return new ReportedRun(spec, out).call("highlander-bench-election-", context -> {
            SpeedRun run = new SpeedRun(options, libraries, context.folder(), context.time(), InstantSource.system(),
                    context.progress());
            context.soFar().accept(() -> report(run.report()));
            SpeedReport report = run.run(chosen);
            return new ReportedRun.Outcome(report(report), report.hasFailed() ? 1 : 0);
        });
    }

    private static ReportedRun.Report report(SpeedReport report) {
        return new ReportedRun.Report(SpeedTable.of(report), () -> SpeedJson.of(report));
    }

    private SpeedOptions options(Arguments arguments) {
        List<Integer> held = ownerships == null ? quick ? List.of(1, 100) : List.of(1, 100, MOST) : ownerships;
        held.forEach(count -> arguments.within("--ownerships", count, 1, MOST_OWNERSHIPS));
        return new SpeedOptions(
                arguments.choices("--parts", parts, List.of(Part.values()), Part::id),
                arguments.count("--operations", operations, quick ? 100 : 500, MOST_OPERATIONS),
                arguments.count("--hand-overs", handOvers, quick ? 5 : 60, MOST),
                arguments.count("--runs", runs, quick ? 2 : 9, MOST), held,
                arguments.count("--rounds", rounds, quick ? 1 : 3, 100), arguments.timeToLive("--ttl", ttl),
                arguments.timeToLive("--held-ttl", heldTtl), seed);
    }

    private List<SpeedStore> stores(Arguments arguments) {
        List<String> names = arguments.choices("--store", stores, ALL_STORES, name -> name).stream().distinct()
                .toList();
        given.checkAmong(names, arguments);
        return names.stream().map(name -> StoreKind.of(name)
                .map(kind -> new SpeedStore(kind, kind.at(given.address(kind, arguments)))).orElse(SpeedStore.MEMORY))
                .toList();
    }
}
