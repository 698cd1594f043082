package dev.highlander.controlplane.store.journal;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.backup.Backup;
import dev.highlander.controlplane.store.backup.Contents;
import dev.highlander.controlplane.store.timeline.Root;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading and backing up a journal without opening its store. */
class JournalDirectoryTest {
    @TempDir
    Path folder;

    private Path store() {
        return folder.resolve("store");
    }

    private void fill(int count, StoreOptions options) throws Exception {
        try (Store store = JournalStore.open(store(), options)) {
            for (int i = 0; i < count; i++) {
                add(store, key("default", "n" + i));
            }
        }
    }

    private List<Path> files(String prefix) throws IOException {
        try (Stream<Path> files = Files.list(store())) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix)).sorted().toList();
        }
    }

    @Test
    void aRunningStoreIsReadWithAllThatWasAcknowledged() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        try (Store store = JournalStore.open(store(), StoreOptions.defaults().writing(16_384, 20_000));
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> writer = threads.submit(() -> {
                for (int i = 0; i < 1500 && !done.get(); i++) {
                    add(store, key("default", "n" + i));
                }
                return store.view().revision();
            });
            try {
                do {
                    Revision acknowledged = store.view().revision();
                    Contents read = JournalDirectory.read(store());
                    assertThat(read.damage()).isNull();
                    assertThat(read.root().revision()).isGreaterThanOrEqualTo(acknowledged);
                    assertThat((long) read.root().tree().size()).isEqualTo(read.root().revision().value());
                } while (!writer.isDone());
            } finally {
                done.set(true);
            }
            writer.get();
        }
    }

    @Test
    void aMissingSegmentIsDamageAndAllBeforeItIsRead() throws Exception {
        fill(100, StoreOptions.defaults().writing(4096, 1 << 20));
        Path second = files("journal-").get(1);
        Files.delete(second);

        Contents read = JournalDirectory.read(store());

        assertThat(read.damage()).contains("a file is missing");
        assertThat(read.root().revision().next())
                .isEqualTo(FileHeader.Kind.SEGMENT.revision(second.getFileName().toString()));
    }

    @Test
    void aJournalThatWasMovedAwayDoesNotStartAnEmptyCluster() throws Exception {
        fill(3, StoreOptions.defaults());
        Files.move(files("journal-").getFirst(), folder.resolve("elsewhere"));

        assertThatThrownBy(() -> JournalStore.open(store(), StoreOptions.defaults())).isInstanceOf(StoreException.class)
                .hasMessageContaining("its journal files are gone").hasMessageContaining("highlander store restore");
    }

    @Test
    void norAnOldOneFromItsSnapshot() throws Exception {
        try (JournalDirectory directory = JournalDirectory.lock(store())) {
            directory.replaceWith(Contents.whole(Root.EMPTY).atUnusedRevision(Revision.ZERO, Instant.EPOCH));
        }
        fill(3, StoreOptions.defaults());
        Files.move(files("journal-").getFirst(), folder.resolve("elsewhere"));

        assertThatThrownBy(() -> JournalStore.open(store(), StoreOptions.defaults()))
                .hasMessageContaining("no journal file").hasMessageContaining("highlander store repair");
        assertThat(JournalDirectory.read(store()).damage()).contains("no journal file");
    }

    @Test
    void aRestoredRevisionIsAboveAllThatALostStoreCanHaveReached() {
        Contents backup = Contents.whole(new Root(new Revision(7), Root.EMPTY.tree(), 0));
        Instant now = Instant.parse("2027-01-01T00:00:00Z");

        long first = backup.atUnusedRevision(Revision.ZERO, now).revision().value();

        assertThat(backup.atUnusedRevision(Revision.ZERO, now.plusSeconds(1)).revision().value())
                .isEqualTo(first + 1_000_000).isLessThan(1L << 53);
        assertThat(backup.atUnusedRevision(new Revision(first), now.minusSeconds(60)).revision().value())
                .as("with a clock that is behind").isEqualTo(first + 1_000_000_000);
    }

    @Test
    void aBackupWithAnyByteChangedOrCutOffIsRefusedOrStillTheSame() throws Exception {
        fill(3, StoreOptions.defaults());
        Contents contents = JournalDirectory.read(store());
        Path file = folder.resolve("backup.zip");
        Map<String, String> keys = Map.of("ca.key", "secret");
        new Backup(contents.root(), keys).write(file);
        byte[] whole = Files.readAllBytes(file);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Backup.read(file).keys()).isEqualTo(keys);

        for (int i = 0; i < 2 * whole.length; i++) {
            byte[] changed = Arrays.copyOf(whole, Math.min(i, whole.length));
            if (i >= whole.length) {
                changed[i - whole.length] ^= 1;
            }
            Files.write(file, changed);
            try {
                Backup read = Backup.read(file);
                assertThat(Contents.whole(read.root()).digest()).as("case %d", i).isEqualTo(contents.digest());
                assertThat(read.keys()).as("case %d", i).isEqualTo(keys);
            } catch (StoreException e) {
                assertThat(e).hasMessageContaining(file.toString());
            }
        }
    }
}
