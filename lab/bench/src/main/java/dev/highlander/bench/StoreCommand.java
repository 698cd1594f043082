package dev.highlander.bench;

import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.store.StoreBenchOptions;
import dev.highlander.bench.store.StoreReport;
import dev.highlander.bench.store.StoreRun;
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

/** {@code bench store}: benchmarks the API server's storage backends, and compares them with etcd. */
@Command(name = "store", mixinStandardHelpOptions = true, description = {
    "Benchmarks the API server's stores: the journal, PostgreSQL, and PostgreSQL with Redis Streams, "
            + "beside etcd if it is installed. It measures creates and updates a second, and watch latency.",
    "It starts temporary servers on this machine."}, footer = {"", "Examples:",
        "  highlander bench store                               everything, in some minutes",
        "  highlander bench store --quick                       a short run, in a minute or so",
        "  highlander bench store --clients 1,256 --out s.json  also as JSON", "",
        "Exit code 0 if everything available was measured, 1 if something failed, 2 for a usage error."})
public final class StoreCommand implements Callable<Integer> {
    private static final int MOST_CLIENTS = 10_000;
    private static final int LONGEST_SECONDS = 600;
    private static final int LONGEST_VALUE = 1 << 20;

    @Option(names = "--quick", description = "Rows of one second, and fewer of them.")
    boolean quick;

    @Option(names = "--seconds", paramLabel = "N", description = "How long each row takes, after a warm-up as long. Default: 3.")
    @Nullable
    Integer seconds;

    @Option(names = "--clients", paramLabel = "N", split = ",", description = "The numbers of concurrent clients. Default: 1,16,64.")
    @Nullable
    List<Integer> clients;

    @Option(names = "--value-bytes", paramLabel = "N", defaultValue = "1000", description = "The size of each value. Default: ${DEFAULT-VALUE}.")
    int valueBytes;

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
        List<Integer> chosen = clients != null ? clients : quick ? List.of(1, 16) : List.of(1, 16, 64);
        chosen.forEach(count -> arguments.within("--clients", count, 1, MOST_CLIENTS));
        int length = arguments.count("--seconds", seconds, quick ? 1 : 3, LONGEST_SECONDS);
        arguments.within("--value-bytes", valueBytes, 1, LONGEST_VALUE);
        if (given.has(StoreKind.KUBERNETES)) {
            throw arguments.usageError(
                    "--kubeconfig: this benchmark does not use a cluster; expected --database-url or --redis-uri");
        }
        StoreBenchOptions options = new StoreBenchOptions(Duration.ofSeconds(length), chosen, valueBytes);
        Path libraries = peers.find(arguments);
        StoreAddress database = given.address(StoreKind.POSTGRES, arguments);
        StoreAddress redis = given.address(StoreKind.REDIS, arguments);
        return new ReportedRun(spec, out).call("highlander-bench-store-logs-", context -> {
            StoreRun run = new StoreRun(options, database, redis, libraries, context.folder(), context.time(),
                    InstantSource.system(), context.progress());
            context.soFar().accept(() -> report(run.report()));
            StoreReport report = run.run();
            return new ReportedRun.Outcome(report(report), report.hasFailed() ? 1 : 0);
        });
    }

    private static ReportedRun.Report report(StoreReport report) {
        return new ReportedRun.Report(report.table(), report::json);
    }
}
