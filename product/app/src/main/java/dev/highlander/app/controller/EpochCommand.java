package dev.highlander.app.controller;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.Clusters;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.connect.stores.StorageOptions;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.session.SessionLeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.HighlanderConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows a lease's epoch and holder, and raises the epoch of a store that has lost its data. */
@Command(name = "epoch", description = "Shows who owns a lease, and raises its epoch.", mixinStandardHelpOptions = true, footer = {
    "", "Examples:", "  highlander epoch show --config my.yaml",
    "  highlander epoch advance highlander-leader-lock:default --to 42 --config my.yaml"}, subcommands = {
        EpochCommand.Show.class, EpochCommand.Advance.class})
public final class EpochCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** The options that both subcommands share. */
    static final class Target {
        private static final Duration TIMEOUT = Duration.ofSeconds(20);

        @Parameters(index = "0", arity = "0..1", paramLabel = "LEASE", description = "The lease. Default: that of the configured tenant, highlander-leader-lock:TENANT.")
        @Nullable
        String lease;

        @Option(names = "--config", paramLabel = "FILE", description = "The configuration file. Default: /etc/k8-highlander/config.yaml, if it is there.")
        @Nullable
        Path file;

        @Mixin
        ConfigOptions options = new ConfigOptions();

        @Mixin
        StorageOptions storage = new StorageOptions();

        /** An operation on the lease. */
        interface Operation {
            CompletionStage<Lease> ask(LeaseStore store, LeaseName lease);
        }

        Lease ask(Operation operation) throws InterruptedException {
            HighlanderConfig config = options.load(file, storage.given()).config();
            LeaseName name = lease == null ? OwnershipStores.leaderLease(config.tenant()) : name(lease);
            try (Closing closing = new Closing()) {
                SystemTime time = closing.add("time", new SystemTime("epoch-timer"));
                LeaseStore leases = closing.add("ownership", OwnershipStores.lookInto(config,
                        () -> closing.add("client", Clusters.connect(config.cluster(), storage.context())), time,
                        InstantSource.system()));
                // For a session-bound lease, only the session knows the remaining time, and the holder must be notified
                // of the repair.
                LeaseStore store = SessionLeaseStore.over(leases, time, "epoch");
                return operation.ask(store, name).toCompletableFuture().get(TIMEOUT.toSeconds(),
                        TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                throw new UserError("the store " + config.storageType() + " failed the request: "
                        + (e.getCause() == null ? e : e.getCause()).getMessage());
            } catch (TimeoutException e) {
                throw new UserError("the store " + config.storageType() + " has not answered for "
                        + TIMEOUT.toSeconds() + " s");
            }
        }

        private static LeaseName name(String text) {
            try {
                return LeaseName.of(text);
            } catch (IllegalArgumentException e) {
                throw new UserError(String.valueOf(e.getMessage()));
            }
        }
    }

    private static String text(Lease lease) {
        HolderId holder = lease.holder();
        String owner = holder != null
                ? "owned by " + holder.name() + " for another " + lease.remaining().toMillis() + " ms unless renewed"
                : lease.successor() != null
                        ? "kept for " + lease.successor() + " for " + lease.remaining().toMillis() + " ms"
                        : "free";
        return lease.name() + ": epoch " + lease.epoch() + ", " + owner;
    }

    /** Prints the lease. */
    @Command(name = "show", mixinStandardHelpOptions = true, description = "Shows a lease's newest epoch and who owns it.", footer = {
        "", "Examples:", "  highlander epoch show --config my.yaml",
        "  highlander epoch show --storage-type redis --tenant blue", "",
        "Exit code 0, or 2 if the store cannot be reached."})
    static final class Show implements Callable<Integer> {
        @Mixin
        Target target = new Target();

        @Spec
        CommandSpec spec;

        @Override
        public Integer call() throws InterruptedException {
            spec.commandLine().getOut().println(text(target.ask(LeaseStore::read)));
            return ExitCode.OK;
        }
    }

    /** Raises the lease's epoch. */
    @Command(name = "advance", mixinStandardHelpOptions = true, description = {
        "Raises a lease's epoch, so that the next owner's is higher. After a loss of data controllers do so by themselves.",
        "A holder with a lower epoch loses the lease. The epoch is never lowered."}, footer = {"",
            "Examples:",
            "  highlander epoch advance --to 42 --config my.yaml",
            "  highlander epoch advance highlander-leader-lock:blue --to 42 --storage-type redis", "",
            "Exit code 0, or 2 if the store cannot be reached."})
    static final class Advance implements Callable<Integer> {
        @Mixin
        Target target = new Target();

        @Option(names = "--to", required = true, paramLabel = "EPOCH", description = "The minimum epoch; the controller's log names it.")
        long epoch;

        @Spec
        CommandSpec spec;

        @Override
        public Integer call() throws InterruptedException {
            if (epoch < 1) {
                throw new UserError("--to " + epoch + ": expected an epoch of 1 or more");
            }
            Lease lease = target.ask((store, name) -> store.advance(name, new Epoch(epoch)));
            spec.commandLine().getOut().println(text(lease));
            return ExitCode.OK;
        }
    }
}
