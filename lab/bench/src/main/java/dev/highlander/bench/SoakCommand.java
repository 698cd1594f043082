package dev.highlander.bench;

import dev.highlander.bench.failover.SoakRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench soak}: runs guarded workloads under random faults for a long time, and checks their guarantees. */
@Command(name = "soak", mixinStandardHelpOptions = true, description = {
    "Runs guarded workloads of every kind and an injected chart under random faults, on a real Kubernetes.",
    "scripts/soak starts the cluster and runs this command in it."}, footer = {"", "Examples:",
        "  sudo scripts/soak                          one hour",
        "  sudo scripts/soak --minutes 15 --seed 7    the same faults as every run with that seed", "",
        "Exit code 0 if nothing ran twice, no cron time was lost or doubled, no status stayed wrong, no process grew",
        "and everything recovered; else 1; 2 for a usage error."})
public final class SoakCommand implements Callable<Integer> {
    @Option(names = "--minutes", paramLabel = "N", description = "For how long faults are injected. Default: 60.")
    int minutes = 60;

    @Option(names = "--seed", paramLabel = "N", description = "Decides the faults, their order and their lengths. Default: a random one.")
    @Nullable
    Long seed;

    @Option(names = "--timeline", paramLabel = "FILE", description = "Where the timeline is written. Default: target/soak-timeline.txt in the clone.")
    @Nullable
    Path timeline;

    @Option(names = "--kubernetes", paramLabel = "DIR", description = "A cluster of scripts/kubernetes with three nodes and the product's image; scripts/soak gives it.")
    @Nullable
    Path kubernetes;

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        SoakRun.Options options = options();
        return new ReportedRun(spec, out).call("highlander-bench-soak-", context -> {
            SoakRun run = new SoakRun(options, context.folder(), context.time(), InstantSource.system(),
                    context.progress());
            context.soFar().accept(() -> new ReportedRun.Report(run.report(), run::json));
            run.run();
            return new ReportedRun.Outcome(new ReportedRun.Report(run.report(), run::json), run.passed() ? 0 : 1);
        });
    }

    private SoakRun.Options options() throws IOException {
        Arguments arguments = new Arguments(spec);
        Duration length = Duration.ofMinutes(arguments.within("--minutes", minutes, 1, 10_000));
        if (kubernetes == null) {
            throw arguments.usageError("bench soak needs a real Kubernetes; run it with scripts/soak");
        }
        Path home = Path.of(System.getProperty("highlander.home", ".")).toAbsolutePath();
        Path file = timeline != null
                ? timeline
                : Files.createDirectories(home.resolve("target")).resolve("soak-timeline.txt");
        if (!ResultFile.isWritable(file)) {
            throw arguments.usageError("--timeline " + file + ": expected a file in a directory that exists");
        }
        return new SoakRun.Options(home, kubernetes, length,
                seed != null ? seed : RandomGenerator.getDefault().nextLong(1_000_000), file);
    }
}
