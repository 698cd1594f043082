package dev.highlander.bench;

import dev.highlander.bench.api.Comparison;
import dev.highlander.bench.api.Phase;
import dev.highlander.bench.api.Report;
import dev.highlander.bench.api.ReportJson;
import dev.highlander.bench.api.ReportTable;
import dev.highlander.bench.api.RunOptions;
import dev.highlander.bench.api.Scenario;
import dev.highlander.bench.api.Yardstick;
import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.load.KubeconfigFile;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.server.JvmFlags;
import dev.highlander.bench.server.ServerUnderTest;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench api}: benchmarks an API server against a minimal baseline server or kube-apiserver. */
@Command(name = "api", mixinStandardHelpOptions = true, description = {
    "Benchmarks an API server against a minimal baseline.",
    "It starts Highlander's API server, or uses --server. The baseline (\"bare\") runs on the same machine with "
            + "TLS, HTTP/1.1 and durable writes, but no validation. Ratios carry over to other machines better than rates."}, footer = {
                "", "Examples:",
                "  highlander bench api                              all phases, in ten minutes or so",
                "  highlander bench api --quick                      a short run, in a minute or two",
                "  highlander bench api --phases create-16,get-16    some of them", //
                "  highlander bench api --out result.json            also as JSON",
                "  highlander bench api --whole                      with scheduler, controllers and a node in the same process",
                "  highlander bench api --server https://10.0.0.1:6443 --kubeconfig admin.conf",
                "                                                    another server", //
                "  highlander bench api --kubernetes admin.conf      beside kube-apiserver",
                "  highlander bench api --scenario overload          ten times the load that \"up\" can serve",
                "  highlander bench api --jfr recordings             a flight recording of each server", "",
                "Exit code 0 if all was measured, whether or not the targets are met, 1 if a server failed, 2 if the",
                "command line is invalid."})
public final class ApiCommand implements Callable<Integer> {
    private static final int SECONDS = 4;
    private static final int ROUNDS = 3;
    /** The minimum warm-up in seconds. JIT compilation takes several seconds, and longer with few CPUs. */
    private static final int LEAST_WARM_UP = 3;
    private static final int WARM_UP_ROUNDS = 4;

    @Option(names = "--quick", description = "One round of one second each, after a short warm-up.")
    boolean quick;

    @Option(names = "--seconds", paramLabel = "N", description = "How long a round lasts at most. Default: 4.")
    @Nullable
    Integer seconds;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds for each server and phase; figures are medians. Default: 3.")
    @Nullable
    Integer rounds;

    @Option(names = "--phases", paramLabel = "PHASE", split = ",", description = "What to measure: create-1, create-16, create-64, pods-16, update-16, get-16, list-8, watch-1000. "
            + "Default: all.")
    @Nullable
    List<String> phases;

    @Option(names = "--scenario", paramLabel = "NAME", description = "Instead of the phases, measure all of \"up\" under stress: deletion (creates while a namespace with 40,000 objects is deleted) "
            + "or overload (ten times the peak rate for a minute).")
    @Nullable
    String scenario;

    @Option(names = "--whole", description = "Run scheduler, controllers and a node in the API server's process, as \"up\" does.")
    boolean whole;

    @Option(names = "--server", paramLabel = "URL", description = "Measure this server instead of our own.")
    @Nullable
    URI server;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Credentials for --server: the current context, with a client certificate or a token.")
    @Nullable
    Path kubeconfig;

    @Option(names = "--token", paramLabel = "FILE", description = "A file with a bearer token, instead of a kubeconfig.")
    @Nullable
    Path token;

    @Option(names = "--ca", paramLabel = "FILE", description = "With --token: the CA certificates to trust, as PEM.")
    @Nullable
    Path authority;

    @Option(names = "--kubernetes", paramLabel = "KUBECONFIG", description = "Measure beside this kube-apiserver instead of the bare server. It should run on this machine, with its etcd.")
    @Nullable
    Path kubernetes;

    @Option(names = "--namespace", paramLabel = "NAME", defaultValue = "bench", description = "The namespace to use; it is created first and deleted at the end. Default: ${DEFAULT-VALUE}.")
    String namespace = "bench";

    @Mixin
    ResultFile out = new ResultFile();

    @Option(names = "--jfr", paramLabel = "DIR", description = "Write ours.jfr (with --whole, up.jfr) and bare.jfr there, one recording per server.")
    @Nullable
    Path recordings;

    @Option(names = "--start-up-cache", negatable = true, defaultValue = "true", fallbackValue = "true", description = "Start the servers with this process's start-up cache (AOT), as the launcher does. Default: on.")
    boolean startUpCache = true;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (scenario != null) {
            return run(
                    new Arguments(spec)
                            .choices("--scenario", List.of(scenario), List.of(Scenario.values()), Scenario::id)
                            .getFirst());
        }
        RunOptions options = options();
        PrintWriter err = spec.commandLine().getErr();
        try (SystemTime time = new SystemTime("bench-timer")) {
            ServerUnderTest subject = subject();
            if (recordings != null) {
                Files.createDirectories(recordings);
            }
            Comparison comparison = new Comparison(options, time, InstantSource.system(), line -> {
                err.println(line);
                err.flush();
            });
            print(comparison.run(subject, peer(), kubernetes == null ? Yardstick.BARE : Yardstick.KUBERNETES));
            return 0;
        } catch (LoadException | IOException e) {
            err.println("highlander: " + e.getMessage());
            err.flush();
            return 1;
        }
    }

    private int run(Scenario chosen) throws InterruptedException {
        for (String option : List.of("--seconds", "--rounds", "--phases", "--server", "--kubeconfig", "--token", "--ca",
                "--kubernetes", "--namespace")) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new Arguments(spec).usageError(
                        option + " does not apply to --scenario, which starts its own cluster; remove one of them");
            }
        }
        return new ReportedRun(spec, out).call("highlander-bench-api-", context -> {
            if (recordings != null) {
                Files.createDirectories(recordings);
            }
            try {
                ClusterReport report = chosen.run(flags("up"), quick, context.folder(), context.time(),
                        InstantSource.system(), context.progress());
                return new ReportedRun.Outcome(new ReportedRun.Report(report.table(), report::json), 0);
            } catch (LoadException e) {
                context.progress().accept("highlander: " + e.getMessage());
                return new ReportedRun.Outcome(new ReportedRun.Report("", () -> "{}"), 1);
            }
        });
    }

    private void print(Report report) throws IOException {
        PrintWriter printer = spec.commandLine().getOut();
        printer.print(ReportTable.of(report));
        printer.flush();
        if (out.path != null) {
            Files.writeString(out.path, ReportJson.of(report));
        }
    }

    private RunOptions options() {
        Arguments arguments = new Arguments(spec);
        int longest = seconds == null ? quick ? 1 : SECONDS : seconds;
        int turns = rounds == null ? quick ? 1 : ROUNDS : rounds;
        arguments.within("--seconds", longest, 1, 600);
        arguments.within("--rounds", turns, 1, 100);
        if (!namespace.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
            throw arguments.usageError("--namespace " + namespace + ": expected a namespace's name, for example bench");
        }
        out.check(spec);
        return RunOptions.of(arguments.choices("--phases", phases, List.of(Phase.values()), Phase::id), turns,
                Duration.ofSeconds(Math.max(LEAST_WARM_UP, WARM_UP_ROUNDS * longest)),
                Duration.ofSeconds(longest), namespace);
    }

    private ServerUnderTest subject() throws IOException {
        Arguments arguments = new Arguments(spec);
        if (server == null) {
            if (kubeconfig != null || token != null || authority != null) {
                throw arguments.usageError(
                        "--kubeconfig, --token and --ca are credentials for an external server; name it with --server URL");
            }
            return whole ? new ServerUnderTest.Whole(flags("up")) : new ServerUnderTest.Ours(flags("ours"));
        }
        if (whole) {
            throw arguments.usageError("--whole starts a server, and --server names an existing one; give one of them");
        }
        if ((kubeconfig == null) == (token == null) || (authority != null && token == null)) {
            throw arguments.usageError("--server " + server
                    + ": expected --kubeconfig FILE, or --token FILE and perhaps --ca FILE with it");
        }
        if (!"https".equals(server.getScheme()) || server.getHost() == null) {
            throw arguments.usageError("--server " + server + ": expected https://HOST:PORT");
        }
        Stream.of(kubeconfig, token, authority).forEach(this::checkReadable);
        return new ServerUnderTest.External("other", kubeconfig != null
                ? KubeconfigFile.read(kubeconfig, server)
                : KubeconfigFile.withToken(server, authority, Files.readString(token).strip()));
    }

    private ServerUnderTest peer() throws IOException {
        checkReadable(kubernetes);
        return kubernetes == null
                ? new ServerUnderTest.Bare(flags("bare"))
                : new ServerUnderTest.External("k8s", KubeconfigFile.read(kubernetes, null));
    }

    private void checkReadable(@Nullable Path file) {
        if (file != null && !Files.isReadable(file)) {
            throw new Arguments(spec).usageError(file + ": there is no such file, or it can't be read");
        }
    }

    private List<String> flags(String name) {
        return JvmFlags.recorded(JvmFlags.inherited(startUpCache), recordings, name);
    }
}
