package dev.highlander.app.guard;

import dev.highlander.app.ConfigOptions;
import dev.highlander.app.UserError;
import dev.highlander.app.controller.Clusters;
import dev.highlander.app.controller.OwnershipStores;
import dev.highlander.app.controller.StorageOptions;
import dev.highlander.app.lifecycle.Closing;
import dev.highlander.app.lifecycle.Signals;
import dev.highlander.guard.agent.LockedCommand;
import dev.highlander.guard.gate.GateTools;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.guard.lease.StoreGuardLease;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.StorageType;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.guard.GuardSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a program while it holds a lease. */
@Command(name = "lock", mixinStandardHelpOptions = true, description = {
    "Waits for a lease, and runs a command for as long as it holds it. For Linux.",
    "The command gets HIGHLANDER_EPOCH and the signals. It and its children are stopped before another process can acquire the lease, even if this one is killed or frozen."}, footer = {
        "", "Examples:", "  highlander lock reports --redis-addr redis:6379 -- ./report.sh",
        "  highlander lock backup --storage-type lease --no-wait --hold-at-least 1m -- ./backup.sh", "",
        "Exit code: the command's; 75 if the lease was not acquired, 213 if it was lost, 2 for a usage error."})
public final class LockCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "NAME", description = "The lock's name: lower-case letters, digits, dots and dashes.")
    String name;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "What to run, after --.")
    List<String> command = new ArrayList<>();

    @Option(names = "--lease-duration", paramLabel = "DURATION", converter = DurationConverter.class, description = "The lease's TTL: how soon another process takes over from a lost holder. Default: 15s.")
    Duration leaseDuration = Duration.ofSeconds(15);

    @Option(names = "--no-wait", description = "Exit if the lease is held, or the store does not respond.")
    boolean noWait;

    @Option(names = "--timeout", paramLabel = "DURATION", converter = DurationConverter.class, description = "The maximum time to wait for the lease.")
    @Nullable
    Duration timeout;

    @Option(names = "--hold-at-least", paramLabel = "DURATION", converter = DurationConverter.class, description = "Hold the lease at least this long, even if the command ends sooner.")
    Duration holdAtLeast = Duration.ZERO;

    @Option(names = "--config", paramLabel = "FILE", description = "A configuration file, for the store that it names.")
    @Nullable
    Path file;

    @Mixin
    ConfigOptions options = new ConfigOptions();

    @Mixin
    StorageOptions storage = new StorageOptions();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        check();
        HighlanderConfig config = options.load(file, storage.given()).config();
        try (Closing closing = new Closing()) {
            SystemTime time = closing.add("time", new SystemTime("lock-timer"));
            LockedCommand locked = closing.add("gate", new LockedCommand(lease(config, time, closing), exactCommand(),
                    new LockedCommand.Settings(leaseDuration,
                            noWait ? Optional.of(Duration.ZERO) : Optional.ofNullable(timeout), holdAtLeast),
                    time,
                    line -> spec.commandLine().getErr().println("highlander: lock " + name + ": " + line)));
            // The JVM keeps SIGQUIT and SIGUSR2 for itself.
            List.of("TERM", "INT", "HUP", "USR1").forEach(signal -> Signals.on(signal, () -> locked.signal(signal)));
            return locked.run();
        }
    }

    private void check() {
        if (name.length() > 200 || !name.matches("[a-z0-9]+([-.][a-z0-9]+)*")) {
            throw new UserError("NAME: found `" + name
                    + "`, expected up to 200 small letters and digits, with single dots or dashes between them");
        }
        if (noWait && timeout != null) {
            throw new UserError("--no-wait and --timeout exclude each other; leave one out");
        }
        DurationConverter.checkLease(leaseDuration);
        if (!Files.isReadable(Path.of("/proc/uptime")) || !Files.isExecutable(GateTools.BASH)) {
            throw new UserError("lock needs Linux and " + GateTools.BASH + ", by which the command is ended on time");
        }
    }

    /** Under a locale without UTF-8, as in a crontab, the JVM cannot pass other than ASCII on. Bash then takes the words from this process's command line. */
    private List<String> exactCommand() {
        return command.stream().allMatch(StandardCharsets.US_ASCII.newEncoder()::canEncode)
                ? command
                : List.of(GateTools.BASH.toString(), "-pc", "mapfile -t -d '' words </proc/"
                        + ProcessHandle.current().pid() + "/cmdline; exec \"${words[@]: -" + command.size() + "}\"");
    }

    private GuardLease lease(HighlanderConfig config, TimeSource time, Closing closing) {
        InstantSource clock = InstantSource.system();
        if (config.storageType() == StorageType.LEASE) {
            ClientApi api = new ClientApi(closing.add("client", Clusters.connect(config.cluster())),
                    leaseDuration.dividedBy(5));
            return new KubernetesGuardLease(
                    new RemoteLeaseObject(api, config.namespace(), GuardSettings.name("lock", name)),
                    new LeaseRecord.Candidate(config.id(), "", "", leaseDuration), "", time, clock);
        }
        return new StoreGuardLease(
                closing.add("store",
                        OwnershipStores.forGuard(config,
                                () -> closing.add("client", Clusters.connect(config.cluster())), time, clock)),
                LeaseName.of("highlander-lock:" + config.tenant() + ":" + name), config.id(), leaseDuration, time,
                clock);
    }
}
