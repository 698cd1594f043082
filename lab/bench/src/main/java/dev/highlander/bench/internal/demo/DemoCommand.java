package dev.highlander.bench.internal.demo;

import dev.highlander.bench.election.AtExit;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.election.server.TemporaryFolder;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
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
    private static final Logger LOG = LoggerFactory.getLogger(DemoCommand.class);
    private static final int INTERRUPTED = 130;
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
    public Integer call() throws IOException, InterruptedException {
        Demo demo = Stream.of(Demo.values()).filter(each -> each.id().equals(name)).findFirst().orElseThrow(
                () -> wrong("unknown demo " + name + "; expected singleton, guard, raft, shards or control-plane"));
        Set<StoreKind> kinds = storesOf(demo);
        checkMachine();
        try (SystemTime time = new SystemTime("demo-timer");
                TemporaryFolder folder = TemporaryFolder.make("highlander-demo-")) {
            String failure = "a check failed";
            try (DemoRun run = new DemoRun(folder.path(), time, this::print)) {
                demo.run(run, kinds);
                if (run.passed()) {
                    print("Passed: nothing had two owners.");
                    return 0;
                }
            } catch (ElectionException | IOException | RuntimeException e) {
                LOG.debug("the demo failed", e);
                failure = e instanceof ElectionException ? String.valueOf(e.getMessage()) : e.toString();
            }
            // Ctrl-C stops the demo's processes, which makes it fail.
            if (AtExit.awaitEnding()) {
                return INTERRUPTED;
            }
            Path kept = Files.move(folder.path(), Path.of(folder.path() + "-kept"));
            spec.commandLine().getErr().printf("highlander: %s%nThe logs are in %s%n", failure, kept).flush();
            return 1;
        }
    }

    private Set<StoreKind> storesOf(Demo demo) {
        Set<StoreKind> kinds = EnumSet.noneOf(StoreKind.class);
        for (String store : stores) {
            kinds.add(switch (store) {
                case "redis" -> StoreKind.REDIS;
                case "postgres" -> StoreKind.POSTGRES;
                // An address may hold a password, so it is not repeated.
                default -> throw wrong("--store: expected redis or postgres, not "
                        + (store.matches("\\w*") ? "'" + store + "'" : "an address; the demo starts its own server"));
            });
        }
        if (kinds.size() > demo.maxStores()) {
            throw wrong("--store " + String.join(",", stores) + ": demo " + demo.id()
                    + (demo.maxStores() == 0 ? " uses no external store; omit the option" : " takes only one"));
        }
        return kinds;
    }

    private void checkMachine() {
        List<String> set = System.getenv().keySet().stream().filter(CONFLICTING.asMatchPredicate()).sorted().toList();
        if (!set.isEmpty()) {
            throw wrong("the environment configures another installation; run: unset " + String.join(" ", set));
        }
        if (!Files.isReadable(Path.of("/proc/uptime"))) {
            throw wrong("the demos need Linux; run them in a VM or a container");
        }
    }

    private void print(String line) {
        if (!AtExit.isEnding()) {
            spec.commandLine().getOut().printf("%s%n", line).flush();
        }
    }

    private ParameterException wrong(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
