package dev.highlander.server.store;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.backup.Contents;
import dev.highlander.controlplane.store.timeline.Root;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The objects of a backup or of a truncated journal, prepared for use. Nobody knows what has run since, so all
 * {@link UnfinishedWork} is in doubt, as after {@link LostChanges}. Pure.
 *
 * @param backfills the commands for the scheduled times that count as missed
 */
record OlderObjects(Contents contents, List<String> backfills) {
    static OlderObjects of(Root older, Instant now) {
        Instant until = now.truncatedTo(ChronoUnit.SECONDS);
        UnfinishedWork work = new UnfinishedWork(until, older);
        List<Change> changes = new ArrayList<>(WorkloadProgress.of(older, null).repair(false, work));
        if (!work.backfills().isEmpty()) {
            changes.add(LossRecord.ofRestore(until, work.backfills()).replacing(older.get(LossRecord.KEY)));
        }
        // The copy that --replace keeps of a migrated database is a backup too.
        Migrated.removal(older).ifPresent(changes::add);
        // The revisions that follow the objects' own were used by the lost changes.
        Root root = changes.isEmpty() ? older : Contents.whole(older).atUnusedRevision(Revision.ZERO, now);
        for (Change change : changes) {
            root = root.after(root.event(change.key(), change.next()));
        }
        return new OlderObjects(Contents.whole(root), work.backfills());
    }
}
