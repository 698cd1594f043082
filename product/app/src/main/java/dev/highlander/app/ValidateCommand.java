package dev.highlander.app;

import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.ProgramLimitOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.console.ConsoleEntrance;
import dev.highlander.cron.WallClockSchedule;
import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.cron.internal.TimeZones;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.Truncation;
import dev.highlander.resources.custom.Manifests;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.internal.config.IncludeFolder;
import dev.highlander.workloads.controller.LocalEnvFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Validates a config file or a file of custom resources. Prints all problems, or a summary of its content. */
@Command(name = "validate", mixinStandardHelpOptions = true, description = "Checks a configuration file, or a file of custom resources, reports every problem, and prints the next three times of each cron job.", footer = {
    "", "Examples:", "  highlander validate examples/quickstart.yaml",
    "  highlander validate examples/process.yaml        custom resources, without a cluster",
    "  highlander validate config.yaml --tenant blue    as a controller of that tenant would read it",
    "  highlander validate shop.yaml --with up.yaml     an app's file, with the others that up.yaml includes", "",
    "Exit code 0 if it is valid, 2 if not."})
final class ValidateCommand implements Runnable {
    private static final int NEXT_TIMES = 3;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm:ss",
            Locale.ENGLISH);

    private final InstantSource clock = InstantSource.system();

    @Parameters(paramLabel = "FILE", description = "The configuration file, or manifests for kubectl apply.")
    Path file;

    @Option(names = "--with", paramLabel = "CONFIG", description = "Check FILE as one of the files that this configuration file includes, in place of the one with its name.")
    @Nullable
    Path with;

    @Option(names = "--as", paramLabel = "PATH", description = "Where FILE will be installed, if it is a temporary copy. With --with, its name is enough.")
    @Nullable
    Path destination;

    @Mixin
    ConfigOptions options = new ConfigOptions();

    @Mixin
    ProgramLimitOptions limits = new ProgramLimitOptions();

    @Spec
    CommandSpec spec;

    @Override
    public void run() {
        Problems problems = new Problems();
        // Anything else, such as a pipe, can be read only once: the configuration's reader gets it.
        List<Value> documents = Files.isRegularFile(file)
                ? ConfigReader.text(file, problems)
                        .map(text -> YamlDocument.readAll(file.toString(), text, problems)).orElse(List.of())
                : List.of();
        if (with == null && Manifests.areManifests(documents)) {
            manifests(documents, problems);
        } else {
            Path installed = destination == null ? file : destination;
            LoadedConfig loaded = with == null
                    ? loadAlone(installed)
                    : loadWith(with, String.valueOf(installed.getFileName()));
            Configuration.rejectRefused("the configuration", loaded.config().workloads(), loaded.warnings());
            checkEnvFiles(loaded, installed);
            loaded.warnings().forEach(spec.commandLine().getErr()::println);
            ConsoleEntrance.usersFileProblems(loaded.config())
                    .forEach(problem -> spec.commandLine().getErr().println("warning: " + problem));
            limits.warnings(loaded.config().workloads()).forEach(spec.commandLine().getErr()::println);
            loaded.truncation().map(Truncation::problem)
                    .filter(sign -> sign.path().isEmpty() && !loaded.config().workloadsComplete())
                    .ifPresent(sign -> spec.commandLine().getErr().println(Problem.warning(sign.at(), "",
                            sign.expected()
                                    + ". Until then no workload is removed, and a reload that would remove one is rejected")));
            spec.commandLine().getOut().println(file + " can be used: " + ConfigSummary.of(loaded.config()));
            printNextTimes(loaded.config().workloads());
        }
    }

    /** With {@code --with}, another app's file of variables does not count. */
    private void checkEnvFiles(LoadedConfig loaded, Path installed) {
        List<Workload> own = loaded.files().all().stream()
                .filter(each -> with == null || installed.endsWith(each.name()))
                .flatMap(each -> each.workloads().stream()).toList();
        List<String> problems = LocalEnvFiles.problems(own);
        if (!problems.isEmpty()) {
            throw new UserError(String.join("\n", problems));
        }
    }

    private LoadedConfig loadAlone(Path installed) {
        LoadedConfig loaded = options.load(file, Map.of(), new IncludeFolder(installed));
        // By convention, a folder such as up.d is included.
        if (String.valueOf(installed.toAbsolutePath().normalize().getParent()).endsWith(".d")) {
            for (Problem problem : ConfigReader.checkIncluded(file)) {
                spec.commandLine().getErr().println(Problem.warning(problem.at(), problem.path(),
                        problem.expected() + ". If this file is included, a reload rejects it"));
            }
        }
        return loaded;
    }

    private LoadedConfig loadWith(Path config, String name) {
        if (!IncludeFolder.includes(name)) {
            throw new UserError(
                    "a file named `" + name + "` is not included; expected NAME.yaml or NAME.yml, which --as can give");
        }
        LoadedConfig loaded = options.load(config, Map.of(), (folder, at, problems) -> {
            Map<Path, String> texts = new HashMap<>(new IncludeFolder(config).read(folder, at, problems));
            texts.keySet().removeIf(path -> path.endsWith(name));
            ConfigReader.text(file, problems)
                    .ifPresent(text -> texts.put(destination == null ? file : destination, text));
            return texts;
        });
        if (loaded.files().include().isEmpty()) {
            throw new UserError("--with " + config + ": this file includes no others; add `include: up.d` to it");
        }
        return loaded;
    }

    private void manifests(List<Value> documents, Problems problems) {
        Manifests.Summary summary = Manifests.check(documents, problems);
        if (problems.hasErrors()) {
            throw Configuration.error(file.toString(), problems.list());
        }
        Configuration.rejectRefused(file.toString(), summary.workloads(), problems.list());
        problems.list().forEach(spec.commandLine().getErr()::println);
        limits.warnings(summary.workloads()).forEach(spec.commandLine().getErr()::println);
        spec.commandLine().getOut().println(file
                + (summary.checked().isEmpty()
                        ? " has no workload or ShardConfig"
                        : " can be used: " + String.join(", ", summary.checked()))
                + (summary.skipped().isEmpty() ? "" : "; not checked: " + String.join(", ", summary.skipped())));
        printNextTimes(summary.workloads());
    }

    private void printNextTimes(List<Workload> workloads) {
        for (Workload workload : workloads) {
            if (workload.spec().orElse(null) instanceof CronJobSpec cron) {
                spec.commandLine().getOut().println(workload.key() + nextTimes(cron, cron.delay(workload.key())));
            }
        }
    }

    private String nextTimes(CronJobSpec cron, Duration delay) {
        if (cron.schedule().equals(CrontabSyntax.MANUAL)) {
            return " runs on demand";
        }
        ZoneId zone = cron.timeZone().map(ZoneId::of).orElseGet(ZoneId::systemDefault);
        WallClockSchedule schedule = new WallClockSchedule(cron.schedule(), zone);
        List<String> times = Stream
                .iterate(schedule.next(clock.instant()), Optional::isPresent, time -> time.flatMap(schedule::next))
                .limit(NEXT_TIMES).map(time -> TIME.format(TimeZones.local(time.orElseThrow().plus(delay), zone)))
                .toList();
        if (times.isEmpty()) {
            return " never runs";
        }
        String zoneOwner = cron.template().isHostProgram() ? "server" : "controller";
        return (cron.template().suspend() ? " is suspended, or it would run next on " : " runs next on ")
                + String.join(", ", times)
                + " (" + zone + (cron.timeZone().isEmpty() ? ", if that is the " + zoneOwner + "'s time zone)" : ")");
    }
}
