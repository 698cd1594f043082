package dev.highlander.controlplane.store.journal;

import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static dev.highlander.controlplane.store.contract.Samples.present;
import static dev.highlander.controlplane.store.contract.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.contract.Samples;
import dev.highlander.controlplane.store.timeline.Root;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** A snapshot that takes several frames. */
class SnapshotFileTest {
    private static final int ENTRIES = 10;

    private final FaultyVolume volume = new FaultyVolume();
    private final Root root;

    SnapshotFileTest() throws Exception {
        FaultyVolume journal = new FaultyVolume();
        try (Store store = JournalStore.open(journal, StoreOptions.defaults())) {
            for (int i = 0; i < ENTRIES; i++) {
                Samples.commit(store,
                        Change.create(key("default", "n" + i), document(Integer.toString(i).repeat(100_000))));
            }
        }
        root = Recovery.run(journal, StoreOptions.defaults()).timeline().newest();
    }

    @Test
    void eachEntryIsReadBackOnce() throws Exception {
        assertThat(SnapshotFile.write(volume, root, () -> false)).isGreaterThan(root.bytes());

        Root read = SnapshotFile.read(volume, root.revision());

        assertThat(read.tree().size()).isEqualTo(ENTRIES);
        for (int i = 0; i < ENTRIES; i++) {
            Key key = key("default", "n" + i);
            assertThat(text(present(read.get(key)))).isEqualTo(text(present(root.get(key))));
        }
    }

    @Test
    void aCancelledSnapshotLeavesNoFile() throws Exception {
        assertThat(SnapshotFile.write(volume, root, () -> true)).isNegative();

        assertThat(volume.names()).isEmpty();
    }

    @Test
    void aFailedSnapshotFreesItsSpace() {
        volume.failOnceAfter(3);

        assertThatIOException().isThrownBy(() -> SnapshotFile.write(volume, root, () -> false));

        assertThat(volume.names()).isEmpty();
    }

    @Test
    void aSnapshotWithOnlyItsHeaderIsNoEmptyStore() throws Exception {
        long _ = SnapshotFile.write(volume, root, () -> false);
        String name = volume.names().getFirst();
        volume.replace(name, Arrays.copyOf(volume.content(name), FileHeader.SIZE));

        assertThatThrownBy(() -> SnapshotFile.read(volume, root.revision())).isInstanceOf(CorruptFileException.class)
                .hasMessageContaining("ends early");
    }
}
