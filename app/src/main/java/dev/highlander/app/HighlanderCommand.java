package dev.highlander.app;

import dev.highlander.app.bench.BenchCommand;
import dev.highlander.app.controller.ControllerCommand;
import dev.highlander.app.controller.EpochCommand;
import dev.highlander.app.guard.InjectCommand;
import dev.highlander.app.guard.LockCommand;
import dev.highlander.app.operate.HistoryCommand;
import dev.highlander.app.operate.LeaderCommand;
import dev.highlander.app.operate.LogsCommand;
import dev.highlander.app.operate.OrderCommand;
import dev.highlander.app.operate.PodsCommand;
import dev.highlander.app.operate.StatusCommand;
import dev.highlander.app.operate.StepDownCommand;
import dev.highlander.app.operate.SwitchoverCommand;
import dev.highlander.app.operate.WorkloadsCommand;
import dev.highlander.app.raft.RaftCommand;
import dev.highlander.app.roles.ControllerManagerCommand;
import dev.highlander.app.roles.KubeconfigCommand;
import dev.highlander.app.roles.NodeCommand;
import dev.highlander.app.roles.SchedulerCommand;
import dev.highlander.app.shards.ShardsCommand;
import dev.highlander.app.up.ApiServerCommand;
import dev.highlander.app.up.UpCommand;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The root of all commands. */
@Command(name = "highlander", mixinStandardHelpOptions = true, versionProvider = Version.class, description = "Exactly one owner: for controllers, workloads and shards.", footer = {
    "", "Examples:",
    "  highlander up                                a cluster and its first singletons, on this machine",
    "  highlander up --ephemeral                    the same, and nothing is left behind",
    "  highlander controller --config my.yaml       the controller alone, for a cluster that is there already",
    "  highlander --config my.yaml                  the same: options without a command are the controller's",
    "  highlander workloads                         what runs, and how it stands",
    "  highlander suspend heartbeat                 stops it for now; resume, restart and logs go with it",
    "  highlander lock reports -- ./report.sh       runs a program on one machine at a time",
    "  highlander step-down                         the leader on this machine hands over",
    "  highlander raft status                       who leads where controllers agree by Raft",
    "  highlander validate examples/quickstart.yaml what is wrong with a configuration",
    "  highlander bench api --quick                 how fast the API server is here",
    "  source <(highlander completion)              completions for this shell", "",
    "\"highlander COMMAND --help\" says more."})
final class HighlanderCommand implements Runnable {
    private static final List<Class<?>> COMMANDS = List.of(UpCommand.class, ControllerCommand.class,
            StatusCommand.class, WorkloadsCommand.class, PodsCommand.class, LeaderCommand.class, HistoryCommand.class,
            OrderCommand.Suspend.class, OrderCommand.Resume.class, OrderCommand.Restart.class, OrderCommand.Run.class,
            SwitchoverCommand.class, LockCommand.class, InjectCommand.class, LogsCommand.class, StepDownCommand.class,
            EpochCommand.class, RaftCommand.class, ValidateCommand.class,
            ApiServerCommand.class, SchedulerCommand.class, ControllerManagerCommand.class, NodeCommand.class,
            KubeconfigCommand.class, ShardsCommand.class, BenchCommand.class, CompletionCommand.class,
            HelpCommand.class);
    /** These look at all others. */
    private static final Set<Class<?>> CURIOUS = Set.of(CompletionCommand.class, HelpCommand.class);
    private static final Set<String> OWN_OPTIONS = Set.of("--", "--help", "--version");

    @Spec
    CommandSpec spec;

    /**
     * The commands that these arguments may be about: the one that they name, or all. To read what options a command has takes longer
     * than many a command.
     */
    static List<Class<?>> commands(String... arguments) {
        for (Class<?> command : arguments.length == 0 ? List.<Class<?>>of() : COMMANDS) {
            if (!CURIOUS.contains(command) && command.getAnnotation(Command.class).name().equals(arguments[0])) {
                return List.of(command);
            }
        }
        return COMMANDS;
    }

    /** Options without a command are those of {@code controller}: the Go controller has no commands. */
    static String[] withDefaultCommand(String... arguments) {
        return arguments.length > 0 && arguments[0].startsWith("--") && !OWN_OPTIONS.contains(arguments[0])
                ? Stream.concat(Stream.of("controller"), Stream.of(arguments)).toArray(String[]::new)
                : arguments;
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
