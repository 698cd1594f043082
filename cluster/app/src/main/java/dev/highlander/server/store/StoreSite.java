package dev.highlander.server.store;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.backup.Backup;
import dev.highlander.controlplane.store.backup.Contents;
import dev.highlander.controlplane.store.journal.JournalDirectory;
import dev.highlander.controlplane.store.postgres.PostgresLog;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.controlplane.store.timeline.Root;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A store that {@code highlander store} can read and replace. */
public interface StoreSite {
    /** Reads without changing anything, also while servers run; empty if there is no store. */
    Optional<Contents> read() throws IOException;

    /**
     * Checks that no server uses the store, where the data directory's lock does not ensure that.
     *
     * @throws UserError if one does
     */
    void requireStopped();

    /**
     * Saves a copy of the contents.
     *
     * @param name the copy's path in the data directory, without a suffix
     * @return the copy's actual path
     */
    Path keepCopy(Contents held, Path name) throws IOException;

    /** Replaces the contents, and returns the new revision, which has never been used. */
    Revision replaceWith(Contents contents, Instant now) throws IOException;

    /** Keeps servers and commands from using the store, until its contents are replaced. */
    void markMigrated(Contents held, StoreSite to, Instant now) throws IOException;

    /**
     * Checks that the store was not left behind by a migration.
     *
     * @throws UserError naming the new store
     */
    void requireNotMigrated(Contents held) throws IOException;

    /** The journal in a data directory. */
    record Journal(Path directory) implements StoreSite {
        @Override
        public Optional<Contents> read() throws IOException {
            return JournalDirectory.exists(directory)
                    ? Optional.of(JournalDirectory.read(directory))
                    : Optional.empty();
        }

        @Override
        public void requireStopped() {
            // A server that uses the journal holds the data directory's lock.
        }

        @Override
        public Path keepCopy(Contents held, Path name) throws IOException {
            try (JournalDirectory files = JournalDirectory.lock(directory)) {
                files.copyTo(name);
            }
            return name;
        }

        @Override
        public Revision replaceWith(Contents contents, Instant now) throws IOException {
            try (JournalDirectory files = JournalDirectory.lock(directory)) {
                Revision reached = read().map(held -> held.root().revision()).orElse(Revision.ZERO);
                Root root = contents.atUnusedRevision(Collections.max(List.of(reached, files.highestNamed())), now);
                files.replaceWith(root);
                Migrated.unmark(directory);
                return root.revision();
            }
        }

        @Override
        public void markMigrated(Contents held, StoreSite to, Instant now) throws IOException {
            Migrated.mark(directory, to.toString());
        }

        @Override
        public void requireNotMigrated(Contents held) throws IOException {
            Migrated.requireUnmarked(directory);
        }

        @Override
        public String toString() {
            return directory.toString();
        }
    }

    /** The tables in a PostgreSQL database. */
    record Database(PostgresStoreConfig config) implements StoreSite {
        @Override
        public Optional<Contents> read() {
            return new PostgresLog(config).read();
        }

        @Override
        public void requireStopped() {
            if (new PostgresLog(config).isServed()) {
                throw new UserError(
                        "an API server has used " + config + " within the last 3 seconds; stop all of them first");
            }
        }

        @Override
        public Path keepCopy(Contents held, Path name) throws IOException {
            Path file = name.resolveSibling(name.getFileName() + ".zip");
            new Backup(held.root(), Map.of()).write(file);
            return file;
        }

        @Override
        public Revision replaceWith(Contents contents, Instant now) {
            return new PostgresLog(config).replaceWith(contents, now);
        }

        @Override
        public void markMigrated(Contents held, StoreSite to, Instant now) {
            Revision _ = replaceWith(Contents.whole(Migrated.mark(held.root(), to.toString())), now);
        }

        @Override
        public void requireNotMigrated(Contents held) {
            Migrated.requireUnmarked(held.root(), toString());
        }

        @Override
        public String toString() {
            return config.toString();
        }
    }
}
