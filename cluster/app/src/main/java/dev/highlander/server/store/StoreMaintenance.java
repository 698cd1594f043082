package dev.highlander.server.store;

import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.backup.Backup;
import dev.highlander.controlplane.store.backup.Contents;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.server.keys.ClusterKeys;
import dev.highlander.server.keys.KeyFolder;
import dev.highlander.server.servers.NodeName;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Implements {@code highlander store}. Every operation that changes a store holds the data directory's lock, keeps a
 * copy of what it replaces, and verifies the result.
 */
public final class StoreMaintenance {
    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final Path home;
    private final KeyFolder keys;
    private final InstantSource clock;
    private final PrintWriter out;

    public StoreMaintenance(Path home, KeyFolder keys, InstantSource clock, PrintWriter out) {
        this.home = home;
        this.keys = keys;
        this.clock = clock;
        this.out = out;
    }

    /** The journal of the data directory. */
    public StoreSite journal() {
        return new StoreSite.Journal(home.resolve("store"));
    }

    /** Returns whether the store is intact. */
    public boolean check(StoreSite site) throws IOException {
        Contents contents = existing(site);
        contents.warnings().forEach(warning -> out.println("warning: " + warning));
        if (contents.damage() == null) {
            out.println(site + " is whole: " + describe(contents));
            return true;
        }
        out.println("damaged: " + contents.damage());
        out.println("readable before the damage: " + describe(contents));
        out.println(remedy(site));
        return false;
    }

    /** Returns whether a backup file is intact. */
    public boolean check(Path file) throws IOException {
        try {
            Backup backup = read(file);
            out.println(file + " is whole: " + describe(Contents.whole(backup.root())) + ", " + backup.keys().size()
                    + " key files");
            return true;
        } catch (StoreException e) {
            out.println(e.getMessage());
            return false;
        }
    }

    public void repair() throws IOException {
        StoreSite site = journal();
        Contents _ = existing(site);
        try (DataDirectory _ = DataDirectory.take(home)) {
            Contents contents = existing(site);
            site.requireNotMigrated(contents);
            if (contents.damage() == null) {
                out.println(site + " is whole, nothing was changed: " + describe(contents));
                return;
            }
            if (contents.root().revision().equals(Revision.ZERO)) {
                throw new UserError(
                        contents.damage() + "; nothing precedes the damage, so a repair would leave an empty"
                                + " cluster. Nothing was changed; run \"highlander store restore FILE --replace\"");
            }
            out.println("damaged: " + contents.damage());
            out.println("the files as they were are kept in " + site.keepCopy(contents, stamped("store.damaged")));
            installOlder(contents.root(), site);
            out.println("any changes after revision " + contents.root().revision() + " are lost");
        }
    }

    public void backup(StoreSite site, Path file) throws IOException {
        Contents contents = whole(site);
        site.requireNotMigrated(contents);
        Map<String, String> files = keys.read();
        if (!files.containsKey("ca.key")) {
            throw new UserError(
                    keys.path() + " has no ca.key, and a backup without the cluster's keys would invalidate all"
                            + " tokens and kubeconfigs; give an API server's --data-dir or --pki");
        }
        requireOwnKeys(contents.root(), files, keys.path(), "give the --data-dir or --pki of one of its API servers");
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null || Files.isDirectory(file) || !Files.isDirectory(parent)) {
            throw new UserError(file + ": expected the name of a file in a directory that exists");
        }
        new Backup(contents.root(), files).write(file);
        out.println(
                "backed up " + site + " to " + file + ": " + describe(contents) + ", " + files.size() + " key files");
        out.println("the file holds all Secrets and the cluster's private keys, unencrypted");
    }

    public void restore(Path file, StoreSite site, boolean replace) throws IOException {
        Backup backup = read(file);
        try (DataDirectory _ = DataDirectory.take(home)) {
            site.requireStopped();
            boolean otherKeys = !backup.keys().isEmpty() && !keys.matches(backup.keys());
            Map<String, String> oldKeys = keys.read();
            if (otherKeys && !oldKeys.isEmpty() && !replace) {
                throw new UserError(
                        keys.path() + " holds other keys than the backup; give --replace to replace them (a copy is"
                                + " kept), or choose another --data-dir");
            }
            makeRoom(site, replace);
            if (otherKeys) {
                if (!oldKeys.isEmpty()) {
                    KeyFolder copy = new KeyFolder(stamped("pki.replaced"));
                    copy.replaceWith(oldKeys);
                    out.println("the keys as they were are kept in " + copy.path());
                }
                keys.replaceWith(backup.keys());
                out.println("restored " + backup.keys().size() + " key files to " + keys.path());
            }
            out.println("read " + file + ": " + describe(Contents.whole(backup.root())));
            installOlder(backup.root(), site);
            if (site instanceof StoreSite.Journal) {
                EpochFile.raiseTo(backup.root(), home);
            }
        }
    }

    public void migrate(StoreSite from, StoreSite to, boolean replace) throws IOException {
        try (DataDirectory _ = DataDirectory.take(home)) {
            from.requireStopped();
            to.requireStopped();
            Contents contents = whole(from);
            from.requireNotMigrated(contents);
            makeRoom(to, replace);
            install(contents, to);
            if (!whole(from).root().revision().equals(contents.root().revision())) {
                throw new UserError(
                        from + " was written to meanwhile, so the copy is incomplete; stop all its API servers"
                                + " and migrate again with --replace");
            }
            if (from instanceof StoreSite.Journal) {
                new NodeName(home, contents.root()).migrateToSharedStore(Configuration.hostName());
            }
            from.markMigrated(contents, to, clock.instant());
            out.println(from + " can no longer be used; from now on start "
                    + (to instanceof StoreSite.Database ? "with --store" : "without --store"));
        }
    }

    private Backup read(Path file) throws IOException {
        Backup backup = Backup.read(file);
        if (!backup.keys().isEmpty()) {
            requireOwnKeys(backup.root(), backup.keys(), file, "take a new backup with the cluster's --pki");
        }
        return backup;
    }

    private void requireOwnKeys(View objects, Map<String, String> files, Path source, String remedy)
            throws IOException {
        ClusterKeys given = ClusterKeys.of(files);
        Optional<String> mismatch = given.mismatch(objects);
        if (mismatch.isPresent()) {
            throw new StoreException("the objects belong to a cluster with another " + mismatch.get()
                    + " than the one in " + source + "; " + remedy);
        }
        if (objects.get(ClusterKeys.RECORD) == null && given.differsFromPublishedCa(objects)) {
            out.println("warning: the cluster has published another CA than the one in " + source + "; " + remedy);
        }
    }

    private void makeRoom(StoreSite site, boolean replace) throws IOException {
        Contents held = site.read().orElse(null);
        if (held == null || (held.damage() == null && held.root().tree().size() == 0)) {
            return;
        }
        if (!replace) {
            throw new UserError(site + " already holds a cluster (" + held.root().tree().size()
                    + " objects readable); give --replace to replace it (a copy is kept)");
        }
        out.println("what it held is kept in " + site.keepCopy(held, stamped("store.replaced")));
    }

    private void installOlder(Root older, StoreSite site) throws IOException {
        OlderObjects objects = OlderObjects.of(older, clock.instant());
        install(objects.contents(), site);
        for (String command : objects.backfills()) {
            out.println("scheduled times that may have run count as missed; if they have not: " + command);
        }
    }

    private void install(Contents contents, StoreSite site) throws IOException {
        // Otherwise a start without --config would treat these objects as the quick start's, and prune them.
        QuickstartMarker.set(home, false);
        Revision revision = site.replaceWith(contents, clock.instant());
        Contents written = whole(site);
        if (!written.digest().equals(contents.digest())) {
            throw new UserError(site + " does not hold what was just written at revision " + revision
                    + "; is an API server running on it?");
        }
        out.println("wrote " + site + ": " + describe(written));
    }

    private Path stamped(String name) {
        return home.resolve(name + "-" + STAMP.format(clock.instant()));
    }

    private static Contents existing(StoreSite site) throws IOException {
        return site.read().orElseThrow(() -> new UserError(
                "there is no store in " + site + "; give the --data-dir or --store that the cluster was started with"));
    }

    private static Contents whole(StoreSite site) throws IOException {
        Contents contents = existing(site);
        if (contents.damage() != null) {
            throw new UserError(contents.damage() + "; " + remedy(site));
        }
        return contents;
    }

    private static String remedy(StoreSite site) {
        return "run \"highlander store restore FILE --replace\" with a backup" + (site instanceof StoreSite.Journal
                ? ", or \"highlander store repair\" to keep what precedes the damage"
                : "");
    }

    private static String describe(Contents contents) {
        return contents.root().tree().size() + " objects, " + contents.root().bytes() + " bytes, revision "
                + contents.root().revision() + ", digest " + contents.digest();
    }
}
