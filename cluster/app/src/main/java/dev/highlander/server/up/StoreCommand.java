package dev.highlander.server.up;

import dev.highlander.app.cli.HomeDirectory;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.DataDirectories;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.server.keys.KeyFolder;
import dev.highlander.server.store.SharedStoreOptions;
import dev.highlander.server.store.StoreMaintenance;
import dev.highlander.server.store.StoreSite;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Maintains the store of a cluster's objects. */
@Command(name = "store", mixinStandardHelpOptions = true, description = "Checks, repairs, backs up, restores and migrates the objects of a cluster of \"up\" or \"apiserver\".", subcommands = {
    StoreCommand.Check.class, StoreCommand.Repair.class, StoreCommand.Save.class, StoreCommand.Restore.class,
    StoreCommand.Migrate.class}, footer = {"", "Examples:",
        "  highlander store backup cluster.zip",
        "  highlander store restore cluster.zip --data-dir /var/lib/highlander",
        "  highlander store migrate --to postgres://me@db/cluster"})
public final class StoreCommand implements Runnable {
    private static final String REPLACE = "Replace an existing cluster; a copy of it is kept in the data directory.";

    @Spec
    CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** The common options and error handling of the subcommands. */
    abstract static class Action implements Callable<Integer> {
        @Option(names = "--data-dir", paramLabel = "DIR", description = "The cluster's data directory. Default: ~/.highlander, or that of the unit highlander-up.")
        Path dataDirectory = HomeDirectory.current().data();

        @Spec
        CommandSpec spec;

        /** Returns the exit code. */
        abstract int run() throws IOException;

        @Override
        public final Integer call() {
            try {
                return run();
            } catch (StoreException e) {
                throw new UserError(String.valueOf(e.getMessage()));
            } catch (NoSuchFileException e) {
                throw new UserError(e.getFile() + ": there is no such file");
            } catch (IOException e) {
                throw new UserError("store " + spec.name() + " failed: " + e);
            } finally {
                spec.commandLine().getOut().flush();
            }
        }

        StoreMaintenance maintenance(@Nullable Path pki) {
            Path home = spec.commandLine().getParseResult().hasMatchedOption("--data-dir")
                    ? dataDirectory
                    : DataDirectories.current().preferred();
            return new StoreMaintenance(home, new KeyFolder(pki != null ? pki : home.resolve("pki")),
                    InstantSource.system(), spec.commandLine().getOut());
        }
    }

    /** A subcommand that may connect to PostgreSQL. */
    abstract static class Connecting extends Action {
        @Option(names = "--store-password-file", paramLabel = "FILE", description = "The file with the database's password. Environment, for the password itself: HIGHLANDER_STORE_PASSWORD or PGPASSWORD.")
        @Nullable
        Path passwordFile;

        StoreSite database(String option, String url) {
            return new StoreSite.Database(SharedStoreOptions.builder(option, url, passwordFile, System.getenv())
                    .answerTimeout(Duration.ofSeconds(30)).build());
        }
    }

    /** A subcommand that works on the journal, or on PostgreSQL if that is configured. */
    abstract static class OnEither extends Connecting {
        @Option(names = "--store", paramLabel = "URL", description = "The PostgreSQL database that stores the objects. Environment: HIGHLANDER_STORE. Default: the journal in the data directory.")
        String store = System.getenv().getOrDefault(SharedStoreOptions.STORE, "");

        StoreSite site() {
            return store.isEmpty() ? maintenance(null).journal() : database("--store", store);
        }
    }

    @Command(name = "check", mixinStandardHelpOptions = true, description = "Verifies a store or a backup without changing it; works while the cluster runs. Equal digests mean equal objects.", footer = {
        "", "Examples:", "  highlander store check", "  highlander store check --store postgres://me@db/cluster",
        "  highlander store check cluster.zip", "",
        "Exit code 0 if it is intact, 1 if it is damaged, 2 if it cannot be read."})
    static final class Check extends OnEither {
        @Parameters(arity = "0..1", paramLabel = "FILE", description = "A backup to check instead of the store.")
        @Nullable
        Path file;

        @Override
        int run() throws IOException {
            StoreMaintenance maintenance = maintenance(null);
            return (file != null ? maintenance.check(file) : maintenance.check(site())) ? 0 : 1;
        }
    }

    @Command(name = "repair", mixinStandardHelpOptions = true, description = "Truncates a damaged journal to what precedes the damage, and keeps a copy of the files. The cluster must be stopped.", footer = {
        "", "Examples:", "  highlander store repair --data-dir /var/lib/highlander"})
    static final class Repair extends Action {
        @Override
        int run() throws IOException {
            maintenance(null).repair();
            return 0;
        }
    }

    @Command(name = "backup", mixinStandardHelpOptions = true, description = "Writes all objects and the cluster's keys to a file; works while the cluster runs. The contents of volumes are not included.", footer = {
        "", "Examples:", "  highlander store backup cluster.zip",
        "  highlander store backup cluster.zip --store postgres://me@db/cluster"})
    static final class Save extends OnEither {
        @Parameters(paramLabel = "FILE", description = "The file to write; an existing one is replaced once the new one is complete.")
        Path file = Path.of("");

        @Option(names = "--pki", paramLabel = "DIR", description = "The directory of the cluster's CA and keys. Default: pki in the data directory.")
        @Nullable
        Path pki;

        @Override
        int run() throws IOException {
            maintenance(pki).backup(site(), file);
            return 0;
        }
    }

    @Command(name = "restore", mixinStandardHelpOptions = true, description = "Restores the objects and keys of a backup, at a revision that was never used. Scheduled times since the backup count as missed. The cluster must be stopped.", footer = {
        "", "Examples:", "  highlander store restore cluster.zip", "  highlander store restore cluster.zip --replace",
        "  highlander store restore cluster.zip --store postgres://me@db/cluster"})
    static final class Restore extends OnEither {
        @Parameters(paramLabel = "FILE", description = "The backup.")
        Path file = Path.of("");

        @Option(names = "--pki", paramLabel = "DIR", description = "The directory for the cluster's CA and keys. Default: pki in the data directory.")
        @Nullable
        Path pki;

        @Option(names = "--replace", description = REPLACE)
        boolean replace;

        @Override
        int run() throws IOException {
            maintenance(pki).restore(file, site(), replace);
            return 0;
        }
    }

    @Command(name = "migrate", mixinStandardHelpOptions = true, description = "Copies all objects between the journal in the data directory and PostgreSQL. The cluster must be stopped, and no longer starts on the source.", footer = {
        "", "Examples:", "  highlander store migrate --to postgres://me@db/cluster",
        "  highlander store migrate --from postgres://me@db/cluster --replace"})
    static final class Migrate extends Connecting {
        @Option(names = "--from", paramLabel = "URL", description = "The database to read. Default: the journal.")
        @Nullable
        String from;

        @Option(names = "--to", paramLabel = "URL", description = "The database to write. Default: the journal.")
        @Nullable
        String to;

        @Option(names = "--replace", description = REPLACE)
        boolean replace;

        @Override
        int run() throws IOException {
            if (Objects.equals(from, to)) {
                throw new UserError(
                        "give --to URL to go from the journal to PostgreSQL, --from URL for the way back, or both"
                                + " with different databases");
            }
            StoreMaintenance maintenance = maintenance(null);
            maintenance.migrate(from == null ? maintenance.journal() : database("--from", from),
                    to == null ? maintenance.journal() : database("--to", to), replace);
            return 0;
        }
    }
}
