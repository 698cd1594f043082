package dev.highlander.server.up;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.Main;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.backup.Backup;
import dev.highlander.controlplane.store.journal.JournalDirectory;
import dev.highlander.controlplane.store.journal.JournalStore;
import dev.highlander.controlplane.store.postgres.PostgresLog;
import dev.highlander.controlplane.store.postgres.PostgresStore;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.controlplane.store.postgres.internal.LossRecovery;
import dev.highlander.io.FileTree;
import dev.highlander.pki.ClusterPki;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.server.keys.ClusterKeys;
import dev.highlander.server.keys.KeyFolder;
import dev.highlander.server.servers.NodeName;
import dev.highlander.server.store.DataDirectory;
import dev.highlander.server.store.QuickstartMarker;
import dev.highlander.server.store.SharedStoreOptions;
import dev.highlander.server.store.Storage;
import dev.highlander.server.store.StoreMaintenance;
import dev.highlander.server.store.StoreSite;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.workloads.base.objects.Marks;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code highlander store}, as its user runs it. */
class StoreCommandTest {
    private static final Range ALL = Range.collection("configmaps");
    private static final String SEGMENT = "journal-0000000000000000001.log";
    private static final Key JOB_RECORD = new Key("workloadrecords." + CustomResources.GROUP, "default",
            "cronjob.invoices");

    @TempDir
    Path folder;
    private String said = "";

    private Path home() {
        return folder.resolve("home");
    }

    private int run(String... words) {
        StringWriter out = new StringWriter();
        List<String> all = new ArrayList<>(List.of("store"));
        all.addAll(List.of(words));
        all.addAll(List.of("--data-dir", home().toString()));
        int code = Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out, true))
                .execute(all.toArray(String[]::new));
        said = out.toString();
        return code;
    }

    private void succeeds(String... words) {
        assertThat(run(words)).as(() -> said).isZero();
    }

    private void refuses(String message, String... words) {
        assertThat(run(words)).as(() -> said).isEqualTo(2);
        assertThat(said).contains(message);
    }

    private Store journal() {
        return JournalStore.open(home().resolve("store"), StoreOptions.defaults());
    }

    private StoreSite.Journal otherJournal() {
        return new StoreSite.Journal(folder.resolve("other/store"));
    }

    private static Store open(StoreSite.Journal site) {
        return JournalStore.open(site.directory(), StoreOptions.defaults());
    }

    private static Revision add(Store store, String name) {
        byte[] text = ("<" + name + ">").getBytes(StandardCharsets.UTF_8);
        store.commit(Change.create(new Key("configmaps", "default", name),
                new Document(text, text, new Index(name, Map.of("name", name), List.of(), Map.of())))).join();
        return store.view().revision();
    }

    private static List<String> dump(Store store) {
        List<String> lines = new ArrayList<>();
        for (Entry entry : store.view().range(ALL)) {
            lines.add(
                    entry.key() + " " + entry.created() + " " + new String(entry.bytes(), StandardCharsets.UTF_8) + " "
                            + entry.document().index());
        }
        return lines;
    }

    /** A job that has last run in 2001. */
    private static void addJobRecord(Store store) {
        store.commit(Change.create(new Key("namespaces", "", "default"), document("{}", Map.of()))).join();
        store.commit(Change.create(JOB_RECORD, document(
                """
                        {"spec": {"schedule": {"expression": "@yearly", "timeZone": "UTC", "cursor": "2001-01-01T00:00:00Z"}}}""",
                Map.of(Marks.TENANT, "default", Marks.APP, "invoices", Marks.KIND, WorkloadKind.CRON_JOB.type()))))
                .join();
    }

    private static Document document(String json, Map<String, String> labels) {
        SplitObject split = SplitObject.encode(Json.readObject(json.getBytes(StandardCharsets.UTF_8)));
        return new Document(split.head(), split.tail(), new Index("", labels, List.of(), Map.of()));
    }

    private void assertTimesSince2001AreMissed(Store store) {
        assertThat(said).contains("highlander run default/invoices --from 2002-01-01T00:00:00Z");
        JsonNode schedule = Json.readObject(requireNonNull(store.view().get(JOB_RECORD)).bytes()).at("/spec/schedule");
        assertThat(schedule.path("cursor").asText()).isGreaterThan("2025").isEqualTo(schedule.path("missed").asText());
    }

    /** Opens a store as a server does. */
    private void start(Storage storage) throws IOException {
        try (DataDirectory directory = DataDirectory.take(home())) {
            storage.open(directory, StoreOptions.defaults(), LossRecovery.NONE).close();
        }
    }

    private StoreMaintenance maintenance() {
        return new StoreMaintenance(home(), new KeyFolder(home().resolve("pki")), InstantSource.system(),
                new PrintWriter(new StringWriter()));
    }

    /** The command line migrates a journal only to PostgreSQL, which a unit test does not have. */
    private void migrateTo(StoreSite target) throws IOException {
        StoreMaintenance maintenance = maintenance();
        maintenance.migrate(maintenance.journal(), target, false);
    }

    private PublicKey signingKey() throws IOException {
        return ClusterPki.open(home().resolve("pki"), List.of(), InstantSource.system()).serviceAccountKey()
                .getPublic();
    }

    /** Creates the cluster's keys, fills its journal, and returns the name of a backup of both. */
    private String backUp(Consumer<Store> fill) throws IOException {
        signingKey();
        try (Store store = journal()) {
            fill.accept(store);
        }
        String file = folder.resolve("backup.zip").toString();
        succeeds("backup", file);
        return file;
    }

    private List<Path> copies(String prefix) throws IOException {
        try (Stream<Path> files = Files.list(home())) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
        }
    }

    /** Flips a bit in the journal's record of an object, and returns the damaged file. */
    private byte[] damage(String name) throws IOException {
        Path segment = home().resolve("store").resolve(SEGMENT);
        byte[] bytes = Files.readAllBytes(segment);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("<" + name + ">")] ^= 1;
        Files.write(segment, bytes);
        return bytes;
    }

    @Test
    void aBackupOfARunningClusterComesBackWithItsKeysAndNeverReusesARevision() throws IOException {
        String file = folder.resolve("backup.zip").toString();
        PublicKey key = signingKey();
        List<String> dump;
        Revision used;
        try (DataDirectory _ = DataDirectory.take(home()); Store store = journal()) {
            add(store, "a");
            add(store, "b");
            dump = dump(store);
            succeeds("backup", file);
            used = add(store, "later");
            refuses("another highlander", "restore", file, "--replace");
        }
        succeeds("check", file);

        for (int round = 0; round < 2; round++) {
            FileTree.delete(home());
            succeeds("restore", file);
            try (Store store = journal()) {
                assertThat(dump(store)).isEqualTo(dump);
                assertThat(store.view().revision()).isGreaterThan(used);
                Revision seen = used;
                assertThatThrownBy(() -> store.watch(ALL, seen)).isInstanceOf(CompactedException.class);
                used = add(store, "later");
            }
            assertThat(signingKey()).isEqualTo(key);
        }

        refuses("give --replace", "restore", file);
        succeeds("restore", file, "--replace");
        assertThat(JournalDirectory.read(copies("store.replaced").getFirst()).root().revision()).isEqualTo(used);
    }

    @Test
    void aBackupNeedsTheKeysAndTheNameOfAFile() throws IOException {
        try (Store store = journal()) {
            add(store, "a");
        }
        Path file = folder.resolve("backup.zip");
        refuses("has no ca.key", "backup", file.toString());
        assertThat(file).doesNotExist();

        signingKey();
        refuses("expected the name of a file", "backup", folder.toString());
        refuses("expected the name of a file", "backup", folder.resolve("missing/backup.zip").toString());
        succeeds("backup", file.toString());
        assertThat(said).contains("holds all Secrets");
    }

    @Test
    void aRestoreReplacesOtherKeysOnlyOnRequestAndKeepsACopy() throws IOException {
        String file = backUp(store -> add(store, "a"));
        PublicKey backedUp = signingKey();
        FileTree.delete(home());
        PublicKey other = signingKey();
        Map<String, String> otherFiles = new KeyFolder(home().resolve("pki")).read();

        refuses("holds other keys than the backup", "restore", file);
        assertThat(signingKey()).isEqualTo(other);

        succeeds("restore", file, "--replace");
        assertThat(signingKey()).isEqualTo(backedUp);
        Path copy = copies("pki.replaced").getFirst();
        assertThat(said).contains("are kept in " + copy);
        assertThat(new KeyFolder(copy).read()).isEqualTo(otherFiles);

        succeeds("restore", file, "--replace");
        assertThat(copies("pki.replaced")).as("the same keys are not replaced").containsExactly(copy);
    }

    @Test
    void aStoreThatIsDamagedAtItsStartIsNotRepairedButReplacedOnRequest() throws IOException {
        String file = backUp(store -> {
            add(store, "first");
            add(store, "second");
        });
        byte[] bytes = damage("first");

        refuses("a repair would leave an empty cluster", "repair");
        refuses("give --replace", "restore", file);
        succeeds("restore", file, "--replace");

        assertThat(copies("store.replaced").getFirst().resolve(SEGMENT)).hasBinaryContent(bytes);
    }

    @Test
    void aMigrationReplacesAClusterOnlyOnRequest() {
        try (Store source = journal(); Store target = open(otherJournal())) {
            add(source, "a");
            add(target, "b");
        }

        assertThatThrownBy(() -> migrateTo(otherJournal())).hasMessageContaining("already holds a cluster");
    }

    @ParameterizedTest
    @CsvSource({"true, was written to meanwhile", "false, does not hold what was just written"})
    void aWriteDuringAMigrationFailsItAndLeavesTheSourceInUse(boolean toSource, String refusal) throws IOException {
        try (Store store = journal()) {
            add(store, "a");
        }
        StoreSite target = afterReplacement(otherJournal(), () -> {
            try (Store store = toSource ? journal() : open(otherJournal())) {
                add(store, "late");
            }
        });

        assertThatThrownBy(() -> migrateTo(target)).hasMessageContaining(refusal);
        start(new Storage.Journal());
    }

    /** The same site, which runs the action as soon as its contents have been replaced. */
    private static StoreSite afterReplacement(StoreSite site, Runnable action) {
        return (StoreSite) Proxy.newProxyInstance(StoreSite.class.getClassLoader(), new Class<?>[]{StoreSite.class},
                (_, method, arguments) -> {
                    Object result = method.invoke(site, arguments);
                    if (method.getName().equals("replaceWith")) {
                        action.run();
                    }
                    return result;
                });
    }

    @Test
    void restoredObjectsAreNotTakenForThoseOfTheQuickStart() throws IOException {
        String file = backUp(store -> add(store, "a"));
        QuickstartMarker.set(home(), true);

        succeeds("restore", file, "--replace");

        assertThat(QuickstartMarker.holdsNothingElse(home())).isFalse();
    }

    @Test
    void aMigratedServerKeepsTheNameOfItsNode() throws IOException {
        try (Store store = journal()) {
            store.commit(Change.create(new Key("nodes", "", "first-host"), document(
                    """
                            {"metadata": {"name": "first-host"}, "status": {"nodeInfo": {"kubeletVersion": "v1+highlander"}}}""",
                    Map.of()))).join();
        }

        migrateTo(otherJournal());

        NodeName name = new NodeName(home(), otherJournal().read().orElseThrow().root());
        assertThat(name.inSharedStore("second-host", () -> true)).isEqualTo("first-host");
    }

    @Test
    @Tag("integration")
    void aDatabaseThatIsServedIsNeitherReplacedNorMigrated() throws IOException {
        String file = backUp(store -> add(store, "a"));
        try (PostgresServer postgres = PostgresServer.start()) {
            String url = "host=127.0.0.1 user=postgres port=" + postgres.port();
            PostgresStoreConfig config = SharedStoreOptions.builder("--store", url, null, Map.of()).build();
            try (Store store = PostgresStore.open(config, folder.resolve("store-seen"), StoreOptions.defaults())) {
                add(store, "served");
                List<String> before = dump(store);
                await().atMost(Duration.ofSeconds(60)).until(() -> new PostgresLog(config).isServed());

                refuses("stop all of them first", "restore", file, "--store", url, "--replace");
                refuses("stop all of them first", "migrate", "--to", url, "--replace");
                refuses("stop all of them first", "migrate", "--from", url, "--replace");

                assertThat(dump(store)).isEqualTo(before);
            }
        }
    }

    @Test
    void theTimesUpToARestoreCountAsMissed() throws IOException {
        String file = backUp(StoreCommandTest::addJobRecord);
        String digest = said.replaceFirst("(?s).*(digest \\w+).*", "$1");

        succeeds("restore", file, "--replace");

        assertThat(said).contains(digest);
        try (Store store = journal()) {
            assertTimesSince2001AreMissed(store);
        }
    }

    @Test
    void aRestoreRaisesTheServersEpochToThatOfItsObjectsAndNeverLowersIt() throws IOException {
        Document marked = document("{\"metadata\": {\"annotations\": {\"" + Marks.EPOCH + "\": \"7\"}}}",
                Map.of(Marks.TENANT, "default"));
        String file = backUp(
                store -> store.commit(Change.create(new Key("configmaps", "default", "marked"), marked)).join());
        Path epoch = home().resolve("epoch");

        succeeds("restore", file, "--replace");
        assertThat(Files.readAllLines(epoch)).first().isEqualTo("7");

        Files.writeString(epoch, Files.readString(epoch).replaceFirst("7", "9"));
        succeeds("restore", file, "--replace");
        assertThat(Files.readAllLines(epoch)).first().isEqualTo("9");
    }

    @Test
    void aMigratedJournalIsRefusedEvenAfterItsRemovalUntilObjectsAreBroughtBack() throws IOException {
        String file = backUp(store -> add(store, "a"));
        StoreMaintenance maintenance = maintenance();
        StoreSite other = otherJournal();

        migrateTo(other);

        String refusal = "were migrated to " + other;
        assertThatThrownBy(() -> start(new Storage.Journal())).hasMessageContaining(refusal);
        assertThatThrownBy(() -> maintenance.migrate(maintenance.journal(), other, true)).hasMessageContaining(refusal);
        refuses(refusal, "backup", file);
        FileTree.delete(home().resolve("store"));
        assertThatThrownBy(() -> start(new Storage.Journal())).hasMessageContaining(refusal);

        maintenance.migrate(other, maintenance.journal(), true);
        start(new Storage.Journal());
    }

    @Test
    void aServerOfADatabaseBeginsNoJournalButKeepsOneThatItHas() throws IOException {
        Files.writeString(Files.createDirectories(home()).resolve("store-seen"), "");
        assertThatThrownBy(() -> start(new Storage.Journal())).hasMessageContaining("give --store");

        journal().close();
        start(new Storage.Journal());
    }

    @Test
    void aStoreRefusesServersAndBackupsWithOtherKeysUntilTheyAreReplaced() throws Exception {
        Path ownFolder = home().resolve("pki");
        Path otherFolder = folder.resolve("other");
        ClusterKeys own = ClusterKeys.of(ClusterPki.open(ownFolder, List.of(), InstantSource.system()));
        ClusterKeys other = ClusterKeys.of(ClusterPki.open(otherFolder, List.of(), InstantSource.system()));
        Path file = folder.resolve("backup.zip");
        try (Store store = journal()) {
            own.bind(store, ownFolder, false);
            own.bind(store, ownFolder, false);
            assertThatThrownBy(() -> other.bind(store, otherFolder, false)).hasMessageContainingAll("another CA",
                    "--replace-keys");
            assertThatThrownBy(() -> new ClusterKeys(own.ca(), other.serviceAccounts()).bind(store, otherFolder, false))
                    .hasMessageContaining("another service account key");
            refuses("another CA", "backup", file.toString(), "--pki", otherFolder.toString());
            succeeds("backup", file.toString());

            other.bind(store, otherFolder, true);
            assertThatThrownBy(() -> own.bind(store, ownFolder, false)).hasMessageContaining("another CA");
        }
        new Backup(Backup.read(file).root(), new KeyFolder(otherFolder).read()).write(file);
        assertThat(run("check", file.toString())).isOne();
        refuses("another CA", "restore", file.toString(), "--replace");
    }

    @Test
    void repairKeepsACopyAndAllBeforeTheDamage() throws IOException {
        List<String> before;
        try (Store store = journal()) {
            add(store, "a");
            addJobRecord(store);
            before = dump(store);
            add(store, "damaged");
            add(store, "after");
        }
        succeeds("repair");
        assertThat(said).contains("is whole, nothing was changed");
        assertThat(copies("store.damaged")).isEmpty();
        byte[] bytes = damage("damaged");
        assertThatThrownBy(this::journal).hasMessageContaining("highlander store repair");
        assertThat(run("check")).isEqualTo(1);
        assertThat(said).contains("is damaged at offset", "3 objects", "to keep what precedes the damage");
        refuses("is damaged at offset", "backup", folder.resolve("backup.zip").toString());

        succeeds("repair");

        try (Store store = journal()) {
            assertTimesSince2001AreMissed(store);
        }
        assertThat(copies("store.damaged").getFirst().resolve(SEGMENT)).hasBinaryContent(bytes);
        succeeds("check");
        try (Store store = journal()) {
            assertThat(dump(store)).isEqualTo(before);
            assertThat(add(store, "next").value()).isGreaterThan(4);
        }
    }

    @Test
    void mistakesAreNamedAndCreateNothing() throws IOException {
        refuses("there is no store in", "check");
        refuses("there is no store in", "repair");
        refuses("there is no such file", "restore", folder.resolve("missing").toString());
        refuses("is not a backup", "restore", Files.writeString(folder.resolve("text"), "text").toString());
        refuses("give --to URL", "migrate");
        refuses("--to: ", "migrate", "--to", "mysql://db");
        assertThat(home()).doesNotExist();
    }

    @Test
    @Tag("long")
    void objectsMigrateToPostgresAndBack() throws IOException {
        try (PostgresServer postgres = PostgresServer.start()) {
            String url = "host=127.0.0.1 user=postgres password=hidden-word port=" + postgres.port();
            String file = folder.resolve("backup.zip").toString();
            PostgresStoreConfig config = SharedStoreOptions.builder("--store", url, null, Map.of()).build();
            signingKey();
            List<String> dump;
            try (Store store = journal()) {
                add(store, "a");
                addJobRecord(store);
                dump = dump(store);
            }

            succeeds("migrate", "--to", url);
            assertThatThrownBy(() -> start(new Storage.Journal()))
                    .hasMessageContaining("migrated to postgres://postgres@127.0.0.1:" + postgres.port())
                    .hasMessageNotContaining("hidden-word");
            Path seen = home().resolve("store-seen");
            try (Store store = PostgresStore.open(config, seen, StoreOptions.defaults())) {
                assertThat(dump(store)).isEqualTo(dump);
                add(store, "b");
                dump = dump(store);
                succeeds("backup", file, "--store", url);
                add(store, "later");
                await().atMost(Duration.ofSeconds(60)).until(() -> new PostgresLog(config).isServed());
            }

            awaitStopped(config);
            refuses("give --replace", "restore", file, "--store", url);
            awaitStopped(config);
            succeeds("restore", file, "--store", url, "--replace");
            try (Store store = PostgresStore.open(config, seen, StoreOptions.defaults())) {
                assertThat(dump(store)).isEqualTo(dump);
                assertTimesSince2001AreMissed(store);
            }

            awaitStopped(config);
            succeeds("migrate", "--from", url, "--replace");
            try (Store store = journal()) {
                assertThat(dump(store)).isEqualTo(dump);
            }
            start(new Storage.Journal());
            assertThatThrownBy(() -> start(new Storage.Shared(config)))
                    .hasMessageContaining("migrated to " + home().resolve("store"));

            awaitStopped(config);
            succeeds("migrate", "--to", url, "--replace");
            start(new Storage.Shared(config));
        }
    }

    /** A backend outlives its connection by a moment. */
    private static void awaitStopped(PostgresStoreConfig config) {
        await().atMost(Duration.ofSeconds(60)).until(() -> !new PostgresLog(config).isServed());
    }
}
