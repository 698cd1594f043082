package dev.highlander.app.controller.notify;

import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.console.ConsoleEntrance;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.workloads.report.notify.Sender;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Tests the receivers of a config file. */
@Command(name = "notify", mixinStandardHelpOptions = true, description = {
    "Sends a test message to the receivers of notifications.",
    "Run it where the controller runs, because it reads their URLs and passwords from the same files and variables."}, footer = {
        "",
        "Examples:",
        "  highlander notify --test --config my.yaml",
        "  kubectl exec -n k8-highlander deploy/k8-highlander -- highlander notify --test", "",
        "Exit code 0 if every receiver accepted it, 1 if one did not, 2 if the configuration is invalid."})
public final class NotifyCommand implements Callable<Integer> {
    @Option(names = "--test", required = true, description = "Send a test message. A ping goes to URL/log, which does not count as a run.")
    boolean test;

    @Option(names = "--receiver", paramLabel = "NAME", description = "Only this receiver. Default: all.")
    @Nullable
    String name;

    @Option(names = "--config", paramLabel = "FILE", description = "The configuration file. Default: the one that `controller` would read.")
    @Nullable
    Path file;

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() {
        LoadedConfig loaded = Configuration.load(file, Map.of());
        loaded.warnings().stream().filter(warning -> warning.path().startsWith("notifications"))
                .forEach(spec.commandLine().getErr()::println);
        HighlanderConfig config = loaded.config();
        List<Receiver> all = config.notifications().receivers();
        List<Receiver> chosen = all.stream().filter(receiver -> name == null || name.equals(receiver.name())).toList();
        if (chosen.isEmpty()) {
            throw new UserError(all.isEmpty()
                    ? "the configuration has no notifications.receivers; add one, or name another file with --config"
                    : "--receiver: found `" + name + "`, expected one of "
                            + all.stream().map(Receiver::name).collect(Collectors.joining(", ")));
        }
        PrintWriter out = spec.commandLine().getOut();
        boolean failed = false;
        try (Sender sender = Notifications.sender(config, ConsoleEntrance.url(config.console(), config.port()),
                Configuration::hostName)) {
            for (Receiver receiver : chosen) {
                Optional<String> error = sender.test(receiver, InstantSource.system().instant());
                out.println(receiver.name() + ": " + error.map("failed: "::concat).orElse("sent"));
                out.flush();
                failed |= error.isPresent();
            }
        }
        return failed ? 1 : 0;
    }
}
