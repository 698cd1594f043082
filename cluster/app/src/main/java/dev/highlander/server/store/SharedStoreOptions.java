package dev.highlander.server.store;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.io.FileText;
import dev.highlander.ownership.postgres.PostgresUrl;
import dev.highlander.server.keys.ClusterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options for a shared database. The URLs may also come from {@code HIGHLANDER_STORE} and
 * {@code HIGHLANDER_EVENTS}, because other users can see command lines.
 */
public final class SharedStoreOptions {
    public static final String STORE = "HIGHLANDER_STORE";
    private static final String PASSWORD = "HIGHLANDER_STORE_PASSWORD";
    static final String ACCEPT_LOSS = "--accept-lost-changes";
    private static final String EVENTS = "HIGHLANDER_EVENTS";

    @Option(names = "--store", paramLabel = "URL", description = "Store objects in this PostgreSQL database, which other API servers may share: postgres://user:password@host:5432/name?sslmode=require, or host=… dbname=… as for psql. Environment: HIGHLANDER_STORE, HIGHLANDER_STORE_PASSWORD.")
    @Nullable
    public String store;

    @Option(names = "--store-password-file", paramLabel = "FILE", description = "The file with the database's password; read for each new connection.")
    @Nullable
    Path passwordFile;

    @Option(names = "--events", paramLabel = "URL", description = "A Redis whose streams notify the API servers of changes: redis://user:password@host:6379/0. All servers need the same one. Environment: HIGHLANDER_EVENTS. Default: PostgreSQL's NOTIFY.")
    @Nullable
    public String events;

    @Option(names = ACCEPT_LOSS, description = "Start even though the database has lost changes that this server had seen, and accept their loss.")
    boolean acceptLoss;

    @Option(names = ClusterKeys.REPLACE, description = "Start even though the store has recorded other keys, and record this server's. Tokens and kubeconfigs of the old keys stop working.")
    public boolean replaceKeys;

    /**
     * The configured database, if any.
     *
     * @throws UserError if the options are invalid; the message contains no secrets
     */
    public Optional<PostgresStoreConfig> config(Map<String, String> environment) {
        String url = store != null ? store : environment.getOrDefault(STORE, "");
        String redis = events != null ? events : environment.getOrDefault(EVENTS, "");
        if (url.isEmpty()) {
            if (!redis.isEmpty() || passwordFile != null) {
                throw new UserError((passwordFile != null ? "--store-password-file" : "--events")
                        + " requires a shared database; set --store");
            }
            return Optional.empty();
        }
        try {
            PostgresStoreConfig.Builder builder = builder("--store", url, passwordFile, environment);
            builder.acceptLoss(acceptLoss);
            if (!redis.isEmpty()) {
                builder.events(redis);
            }
            return Optional.of(builder.build());
        } catch (IllegalArgumentException e) {
            throw new UserError(String.valueOf(e.getMessage()).replaceFirst("^events", "--events"));
        }
    }

    /**
     * Parses a connection string.
     *
     * @param option the option's name, for messages
     * @throws UserError if it is invalid; the message contains no secrets
     */
    public static PostgresStoreConfig.Builder builder(String option, String url, @Nullable Path passwordFile,
            Map<String, String> environment) {
        try {
            PostgresUrl database = PostgresUrl.parse(url, environment);
            PostgresStoreConfig.Builder builder = PostgresStoreConfig.builder(database.jdbcUrl())
                    .properties(database.properties()).password(environment.getOrDefault(PASSWORD, ""));
            if (passwordFile == null) {
                return builder;
            }
            builder.password(FileText.read(passwordFile).strip());
            // A pipe can be read only once.
            return Files.isRegularFile(passwordFile) ? builder.passwordFile(passwordFile) : builder;
        } catch (IllegalArgumentException e) {
            throw new UserError(String.valueOf(e.getMessage()).replaceFirst("^databaseURL", option));
        } catch (IOException e) {
            throw new UserError(
                    "--store-password-file " + passwordFile + ": cannot be read; expected a file with the password");
        }
    }
}
