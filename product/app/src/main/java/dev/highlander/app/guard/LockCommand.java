package dev.highlander.app.guard;

import ch.qos.logback.classic.Level;
import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.PlainLog;
import dev.highlander.app.cli.Signals;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.Clusters;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.connect.stores.StorageOptions;
import dev.highlander.guard.internal.lock.ChildGate;
import dev.highlander.guard.internal.lock.GateProcess;
import dev.highlander.guard.internal.lock.LockRun;
import dev.highlander.guard.internal.lock.SupervisedGate;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.guard.lease.StoreGuardLease;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.Guard;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.config.StorageType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
@Command(name = "lock", mixinStandardHelpOptions = true, abbreviateSynopsis = true, modelTransformer = LockHelp.class, description = {
    "Waits for a lease, and runs a command for as long as it holds it. For Linux.",
    "The command gets HIGHLANDER_EPOCH, and the caller's signals, descriptors and environment. It and its children are stopped before another process can acquire the lease, even if this one is killed or frozen."}, footer = {
        "", "Examples:", "  highlander lock reports --redis-addr redis:6379 -- ./report.sh",
        "  highlander lock backup --storage-type lease --no-wait --hold-at-least 1m -- ./backup.sh",
        "  highlander lock nightly_backup --init --redis-addr redis:6379", "",
        "Exit code: the command's; 75 if the lease is held, 69 if the store fails or refuses the login, 213 if it was lost, 214 if the command succeeded but left processes that had to be killed, 2 for a usage error."})
public final class LockCommand implements Callable<Integer> {
    /** The JVM keeps SIGQUIT and SIGUSR2 for itself. */
    private static final List<String> JVM_SIGNALS = List.of("TERM", "INT", "HUP", "USR1");

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock's name: letters, digits, underscores, dots and dashes.")
    String name;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND", description = "What to run, after --.")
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

    @Option(names = "--linger", paramLabel = "DURATION", converter = DurationConverter.class, description = "How long processes that outlive the command may run, under the lease, before they are killed. Default: 30s.")
    Duration linger = LockRun.DEFAULT_LINGER;

    @Option(names = "--no-new-privileges", description = "Make sudo and other setuid programs fail in the command, so that it can always be killed.")
    boolean noNewPrivileges;

    @Option(names = "--store-error-exit-code", paramLabel = "CODE", description = "The exit code if the wait ends because the store fails, and not because the lease is held. Default: 69.")
    int storeErrorCode = LockRun.STORE_FAILED;

    @Option(names = {"-q", "--quiet"}, description = "Print errors only.")
    boolean quiet;

    @Option(names = "--init", description = "Create a name that has never been used, so that its first use need not wait one lease. Runs no command, and leaves an existing name as it is.")
    boolean init;

    @Option(names = "--force-release", description = "Free a lease that was extended for sudo and whose holder has died. Runs no command. Make sure first that the job has stopped.")
    boolean forceRelease;

    @Option(names = "--train", hidden = true, description = "Use a stand-in for the store; used to train the start-up cache.")
    boolean train;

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
        LockName lock = new LockName(name);
        check();
        Optional<SupervisedGate> supervised = SupervisedGate.ofThisProcess();
        try (Closing closing = new Closing()) {
            HighlanderConfig config = train ? trainingConfig(closing) : config();
            SystemTime time = closing.add("time", new SystemTime("lock-timer"));
            GuardLease lease = lease(lock, config, time, closing);
            int code = init || forceRelease
                    ? administer(lease)
                    : run(supervised.isPresent() ? supervised.get() : childGate(), lease, time);
            // The start-up cache is written when the JVM exits normally.
            if (!train) {
                supervised.ifPresent(gate -> gate.finish(code));
            }
            return code;
        }
    }

    private void check() {
        if (init && !command.isEmpty()) {
            throw new UserError(
                    "--init takes no COMMAND: run it once when you introduce the name, and not with each use");
        }
        if (forceRelease && (init || !command.isEmpty())) {
            throw new UserError("--force-release takes neither --init nor a COMMAND; run it by itself");
        }
        if (!init && !forceRelease && command.isEmpty()) {
            throw new UserError("COMMAND: found none, expected a program and its arguments after --");
        }
        if (noWait && timeout != null) {
            throw new UserError("--no-wait and --timeout exclude each other; leave one out");
        }
        if (storeErrorCode < 1 || storeErrorCode > 255) {
            throw new UserError("--store-error-exit-code: found `" + storeErrorCode + "`, expected 1 to 255");
        }
        DurationConverter.checkLease(leaseDuration);
    }

    private HighlanderConfig config() {
        // First, so that --log-level wins.
        if (quiet) {
            PlainLog.setLevel(Level.ERROR);
        }
        HighlanderConfig config = options.load(file, storage.given()).config();
        LockLogging.hideStoreWarnings();
        return config;
    }

    /** Reads neither the environment nor a file, which could name a real store. */
    private static HighlanderConfig trainingConfig(Closing closing) throws IOException {
        TrainingRedis redis = closing.add("training", new TrainingRedis());
        try {
            return ConfigReader.read("training", "storageType: redis\n", new ConfigSources(Optional.empty(), Map.of(),
                    Map.of("--redis-addr", redis.address()), Configuration.hostName())).config();
        } catch (InvalidConfigException e) {
            throw new IllegalStateException("the training configuration is invalid", e);
        }
    }

    private GuardLease lease(LockName lock, HighlanderConfig config, TimeSource time, Closing closing) {
        InstantSource clock = InstantSource.system();
        ConnectDeadline deadline = new ConnectDeadline(timeout, time);
        if (config.storageType() == StorageType.LEASE) {
            KubernetesApi api = deadline.applyTo(
                    closing.add("client", Clusters.connect(config.cluster(), storage.context())),
                    leaseDuration.dividedBy(5));
            return new KubernetesGuardLease(new RemoteLeaseObject(api, config.namespace(), lock.inKubernetes()),
                    new LeaseRecord.Candidate(config.id(), "", "", leaseDuration), "", time, clock);
        }
        LeaseStore store = closing.add("store", OwnershipStores.forGuard(config,
                () -> closing.add("client", Clusters.connect(config.cluster(), storage.context())), time, clock));
        return new StoreGuardLease(deadline.applyTo(store), lock.inStore(config.tenant()), config.id(), leaseDuration,
                time, clock);
    }

    private int administer(GuardLease lease) {
        try {
            if (forceRelease && !lease.releaseIfLongerThan(Guard.LONGEST_LEASE)) {
                print("the lease is not extended, so it is free or expires by itself; nothing was changed");
                return 1;
            }
            String result = forceRelease ? "released" : initialize(lease);
            if (!quiet) {
                print(result);
            }
            return 0;
        } catch (IOException e) {
            print("cannot reach the lease: " + e.getMessage());
            return storeErrorCode;
        }
    }

    private static String initialize(GuardLease lease) throws IOException {
        return lease.initialize() ? "created" : "exists already; nothing was changed";
    }

    private int run(GateProcess gate, GuardLease lease, TimeSource time) throws IOException, InterruptedException {
        LockRun.Options settings = new LockRun.Options(leaseDuration,
                noWait ? Optional.of(Duration.ZERO) : Optional.ofNullable(timeout), holdAtLeast, linger,
                noNewPrivileges, storeErrorCode, quiet);
        try (LockRun run = new LockRun(gate, lease, settings, time, this::print)) {
            run.start(RawArguments.of(command, spec.commandLine().getParseResult().originalArgs()));
            if (gate instanceof ChildGate child) {
                JVM_SIGNALS.forEach(signal -> Signals.on(signal, () -> run.signal(child, signal)));
            }
            return run.await();
        }
    }

    private static ChildGate childGate() {
        try {
            return ChildGate.install();
        } catch (IOException e) {
            throw new UserError("lock cannot start: " + e.getMessage());
        }
    }

    private void print(String line) {
        spec.commandLine().getErr().println("highlander: lock " + name + ": " + line);
    }
}
