package dev.highlander.bench;

import dev.highlander.bench.demo.Demo;
import dev.highlander.bench.demo.DemoRun;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.server.StoreKind;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows one of Highlander's systems recovering from a fault. */
@Command(name = "demo", mixinStandardHelpOptions = true, description = {
    "Starts one of Highlander's systems in a scratch folder, breaks it, prints the recovery, and checks that nothing had two owners.",
    "Takes about a minute on Linux, needs no root, and cleans up, also on Ctrl-C."}, footer = {"", "Examples:",
        "  highlander demo singleton --store redis     the leading controller is frozen",
        "  highlander demo guard                       a guarded program's node falls silent",
        "  highlander demo raft                        the Raft leader is killed",
        "  highlander demo shards                      a worker is frozen, and the manager killed",
        "  highlander demo control-plane               scheduler and controller manager are frozen", "",
        "Exit code 0 if every check passed, 1 if not (the logs are then kept), 2 for a usage error."})
public final class DemoCommand implements Callable<Integer> {
    /** Variables by which the demo's processes would reach a real installation, or not find each other. */
    private static final Pattern CONFLICTING = Pattern.compile(
            "HIGHLANDER_(STORE|EVENTS|ELECTION_STORE|DATABASE_URL|TENANT|NAMESPACE|LOG_FORMAT|(REDIS|RAFT)_.*)");

    @Parameters(paramLabel = "NAME", description = "singleton, guard, raft, shards or control-plane.")
    String name = "";

    @Option(names = "--store", split = ",", paramLabel = "KIND", description = "redis or postgres, which must be installed; the demo starts its own server. singleton elects its leader there. control-plane takes both: objects go to PostgreSQL, elections and events to Redis. Default: none.")
    List<String> stores = new ArrayList<>();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        Arguments arguments = new Arguments(spec);
        Demo demo = arguments.some("NAME", List.of(name), List.of(Demo.values()), Demo::id).getFirst();
        Set<StoreKind> kinds = storesOf(demo, arguments);
        checkMachine(arguments);
        PrintWriter out = spec.commandLine().getOut();
        return new ReportedRun(spec, new ResultFile()).call("highlander-demo-", "the logs are", place -> {
            try (DemoRun run = new DemoRun(place.folder(), place.time(), line -> out.printf("%s%n", line).flush())) {
                demo.run(run, kinds);
                return run.passed() ? outcome("Passed: nothing had two owners.", 0) : outcome("A check failed.", 1);
            } catch (ElectionException | IOException | KubernetesClientException e) {
                return outcome("The demo could not finish: " + e.getMessage(), 1);
            }
        });
    }

    private Set<StoreKind> storesOf(Demo demo, Arguments arguments) {
        if (stores.isEmpty()) {
            return Set.of();
        }
        if (stores.stream().anyMatch(store -> store.contains(":") || store.contains("="))) {
            throw arguments.wrong("--store: expected redis or postgres, not an address; the demo starts its own server");
        }
        Set<StoreKind> kinds = Set
                .copyOf(arguments.some("--store", stores, List.of(StoreKind.REDIS, StoreKind.POSTGRES), StoreKind::id));
        if (kinds.size() > demo.maxStores()) {
            throw arguments.wrong("--store " + String.join(",", stores) + ": demo " + demo.id()
                    + (demo.maxStores() == 0 ? " uses no external store; omit the option" : " takes only one"));
        }
        return kinds;
    }

    private static void checkMachine(Arguments arguments) {
        if (!Files.isReadable(Path.of("/proc/uptime"))) {
            throw arguments.wrong("the demos need Linux; run them in a VM or a container");
        }
        List<String> set = System.getenv().keySet().stream().filter(CONFLICTING.asMatchPredicate()).sorted().toList();
        if (!set.isEmpty()) {
            throw arguments.wrong("the environment configures another installation; run: unset " + String.join(" ", set));
        }
    }

    private static ReportedRun.Outcome outcome(String verdict, int code) {
        return new ReportedRun.Outcome(new ReportedRun.Report(verdict + "\n", () -> ""), code);
    }
}
