package dev.highlander.controlplane.store.journal;

import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.sequence.GroupCommit;
import dev.highlander.controlplane.store.sequence.SequencedStore;
import java.io.IOException;
import java.nio.file.Path;

/** Opens a durable store on local disk, backed by a write-ahead log (the journal) and snapshots. */
public final class JournalStore {
    private JournalStore() {}

    /**
     * Opens the store in a directory, which is created if necessary and stays locked until the store is closed.
     *
     * <p>Views and watches can reach back to the newest snapshot, within the options' history limits.
     *
     * @param directory a directory for the store's exclusive use
     * @param options the limits
     * @throws StoreException if the directory is unusable, is in use, or holds corrupt files; the message says what to
     *     do
     */
    public static Store open(Path directory, StoreOptions options) {
        try {
            return open(DirectoryVolume.open(directory), options);
        } catch (IOException e) {
            throw new StoreException("cannot use the data directory " + directory.toAbsolutePath() + ": " + e, e);
        }
    }

    /** Opens the store on a volume. The volume is closed with the store, or immediately if opening fails. */
    static Store open(Volume volume, StoreOptions options) throws IOException {
        Recovery.Found found;
        try {
            found = Recovery.run(volume, options);
        } catch (IOException | RuntimeException e) {
            volume.close();
            throw e;
        }
        Snapshots snapshots = new SnapshotThread(new SnapshotTaker(volume, options, found.snapshotBytes()));
        Journal journal = new Journal(volume, options, snapshots, found.segment(), found.journalBytes());
        return new SequencedStore(found.timeline(), GroupCommit.start(found.timeline(), journal, options));
    }
}
