package dev.highlander.bench;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.FailoverOptions;
import dev.highlander.bench.failover.FailoverOptions.Extra;
import dev.highlander.bench.failover.FailoverReport;
import dev.highlander.bench.failover.FailoverRun;
import dev.highlander.bench.failover.Fault;
import dev.highlander.bench.failover.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code bench failover}: injects faults into guarded workloads, and measures how long a program runs twice (overlap)
 * or not at all (gap).
 */
@Command(name = "failover", mixinStandardHelpOptions = true, description = {
    "Injects faults into guarded workloads, and measures whether a program runs twice (overlap) or not at all (gap).",
    "It starts a cluster of its own. Needs Linux."}, footer = {"", "Examples:",
        "  highlander bench failover --quick                   one node is lost under one workload",
        "  highlander bench failover                           20 runs of every fault",
        "  highlander bench failover --faults drain,update --with none",
        "  sudo scripts/failover --steady 20                   on real Kubernetes, and 20 minutes without a fault", "",
        "Exit code 0 if nothing ran twice, stopped without cause or stayed down, whether or not it was fast enough;",
        "else 1; 2 for a usage error."})
public final class FailoverCommand implements Callable<Integer> {
    @Option(names = "--quick", description = "Other defaults: one workload with a standby, whose node is cut off once.")
    boolean quick;

    @Option(names = "--faults", split = ",", paramLabel = "FAULT", description = "Some of agent-killed, agent-frozen, force-deletion, lease-deleted, controllers-dead, update, drain, node-cut-off, node-killed, kubelet-frozen, api-away-briefly, api-away-long, outage, outage-holder-cut, outage-witness-cut, outage-witness-restart, outage-agent-restart; or none. Default: all.")
    @Nullable
    List<String> faults;

    @Option(names = "--with", split = ",", paramLabel = "EXTRA", description = "Some of plain (an unguarded Deployment and StatefulSet; 6 minutes), lock (highlander lock, and with --kubernetes etcdctl lock), redis (redis-server guarded by inject; needs --kubernetes), handover (planned hand-overs beside a StatefulSet), gate (its memory and idle CPU beside the Bash gate of 0.2.0; needs the git history); or none. Default: plain,lock.")
    @Nullable
    List<String> extras;

    @Option(names = "--programs", split = ",", paramLabel = "PROGRAM", description = "Some of heartbeat and the hostile ones, which need --kubernetes: slow-sigint, slow-sigquit, no-cap-kill, busy, sessions, combined, nginx, postgres, redis, mosquitto. Default: heartbeat.")
    @Nullable
    List<String> programs;

    @Option(names = "--lease", paramLabel = "SECONDS", description = "The lease of the guarded workloads, 3 to 60. Default: 15.")
    int lease = (int) FailoverOptions.LEASE.toSeconds();

    @Option(names = "--outage", paramLabel = "SECONDS", description = "For how long the fault outage kills the API server and etcd, 1 to 800. Default: 60.")
    int outage = (int) FailoverOptions.OUTAGE.toSeconds();

    @Option(names = "--workloads", paramLabel = "N", description = "How many guarded workloads of each program share each round. Default: 10.")
    @Nullable
    Integer workloads;

    @Option(names = "--rounds", paramLabel = "N", description = "How often each fault is injected. Default: 2.")
    @Nullable
    Integer rounds;

    @Option(names = "--steady", paramLabel = "MINUTES", description = "Also count false stops for this long, with all cores busy. Default: 0.")
    int steady;

    @Option(names = "--kubernetes", paramLabel = "DIR", description = "Use this cluster of scripts/kubernetes instead of highlander up; scripts/failover does that.")
    @Nullable
    Path kubernetes;

    @Option(names = "--svg", paramLabel = "FILE", description = "Also write the timeline as SVG.")
    @Nullable
    Path svg;

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        FailoverOptions options = options();
        return new ReportedRun(spec, out).call("highlander-bench-failover-", context -> {
            FailoverRun run = new FailoverRun(options, context.folder(), context.time(), context.progress());
            context.soFar().accept(() -> report(run.report()));
            try {
                if (kubernetes == null) {
                    run.onUp();
                } else {
                    run.onKubernetes(Path.of(System.getProperty("highlander.home", "."), "scripts", "kubernetes"),
                            kubernetes);
                }
                if (svg != null) {
                    Files.writeString(svg, run.report().svg());
                }
                return new ReportedRun.Outcome(report(run.report()), run.report().passed() ? 0 : 1);
            } catch (ElectionException | IOException e) {
                context.progress().accept("highlander: " + e.getMessage());
                return new ReportedRun.Outcome(report(run.report()), 1);
            }
        });
    }

    private FailoverOptions options() {
        Arguments arguments = new Arguments(spec);
        List<Fault> allFaults = List.of(Fault.values());
        FailoverOptions options = new FailoverOptions(
                chosen("--faults", faults, allFaults, Fault::id, quick ? List.of(Fault.NODE_CUT_OFF) : allFaults),
                chosen("--with", extras, List.of(Extra.values()), Extra::id,
                        quick ? List.of() : List.of(Extra.PLAIN, Extra.LOCK)),
                programs == null
                        ? List.of(Program.HEARTBEAT)
                        : arguments.choices("--programs", programs, List.of(Program.values()), Program::id),
                arguments.within("--workloads", workloads != null ? workloads : quick ? 1 : 10, 1, 100),
                arguments.within("--rounds", rounds != null ? rounds : quick ? 1 : 2, 1, 1000),
                Duration.ofSeconds(arguments.within("--lease", lease, 3, 60)),
                Duration.ofMinutes(arguments.within("--steady", steady, 0, 10_000)),
                Duration.ofSeconds(arguments.within("--outage", outage, 1, 800)));
        if (options.extras().contains(Extra.REDIS) && kubernetes == null) {
            throw arguments.usageError("--with redis needs a real partition; run it with scripts/failover");
        }
        if (options.programs().stream().anyMatch(Program::isHostile) && kubernetes == null) {
            throw arguments
                    .usageError("--programs: the hostile ones need real containers; run them with scripts/failover");
        }
        if (svg != null && !ResultFile.isWritable(svg)) {
            throw arguments.usageError("--svg " + svg + ": expected a file in a directory that exists");
        }
        if (!Files.isReadable(Path.of("/proc/uptime"))) {
            throw arguments.usageError("bench failover needs Linux, as the guard does");
        }
        return options;
    }

    private <T> List<T> chosen(String option, @Nullable List<String> words, List<T> all, Function<T, String> id,
            List<T> usual) {
        if (words == null) {
            return usual;
        }
        return words.equals(List.of("none")) ? List.of() : new Arguments(spec).choices(option, words, all, id);
    }

    private static ReportedRun.Report report(FailoverReport report) {
        return new ReportedRun.Report(report.text(), report::json);
    }
}
