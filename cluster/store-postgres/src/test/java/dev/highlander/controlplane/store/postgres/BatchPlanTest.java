package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.sequence.Pending;
import dev.highlander.controlplane.store.timeline.Root;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how a batch is planned and how the database's result is applied. */
class BatchPlanTest {
    private static final Key A = key("default", "a");
    private static final Key B = key("default", "b");

    private final Event first = Root.EMPTY.event(A, document("1"));
    private final Root root = Root.EMPTY.after(first);
    private final Position base = new Position(root.revision(), UUID.randomUUID());

    private BatchPlan plan(Pending... waiting) {
        return BatchPlan.of(List.of(waiting), root, base, new Encoder());
    }

    private static Pending create(Key key) {
        return new Pending(Change.create(key, document("x")));
    }

    private static Pending update(Key key, long read) {
        return new Pending(Change.update(key, new Revision(read), document("y")));
    }

    @Test
    void batchesApplicableChangesAndRefusesConflictingOnes() {
        Pending creation = create(B);
        Pending late = create(A);
        Pending update = update(A, 1);

        BatchPlan plan = plan(creation, late, update);

        Batch batch = Objects.requireNonNull(plan.batch());
        assertThat(batch.changes()).containsExactly(creation, update);
        assertThat(batch.ends()[1]).isEqualTo(batch.payload().length);
        assertThat(plan.refused()).containsExactly(late);
        assertThat(plan.later()).isEmpty();
    }

    @Test
    void defersChangeThatExpectsARevisionOfTheSameBatch() {
        Pending creation = create(B);
        Pending hopeful = update(B, 2);
        Pending after = update(A, 1);

        BatchPlan plan = plan(creation, hopeful, after);

        assertThat(Objects.requireNonNull(plan.batch()).changes()).containsExactly(creation);
        assertThat(plan.later()).containsExactly(hopeful, after);
        // On its own the change must be rejected, because its expected revision does not exist yet.
        assertThat(plan(hopeful).refused()).containsExactly(hopeful);
    }

    @Test
    void aBatchOfWhichTheLogKeptAPartGetsRevisionsForThatPartOnly() {
        Batch batch = Objects.requireNonNull(plan(create(B), update(A, 1), create(key("default", "c"))).batch());
        // Meanwhile, other servers have written to A and to another key.
        Event foreign = root.event(A, document("theirs"));
        Root now = root.after(foreign);

        List<Event> events = batch.land(new LogRow(4, 2, batch.id(), UUID.randomUUID(), 1,
                new long[]{batch.keys()[0], batch.keys()[2]}, null), now);

        assertThat(events).extracting(Event::revision).containsExactly(new Revision(3), new Revision(4));
        assertThat(batch.committed()).containsExactly(events.get(0), null, events.get(1));
    }

    @Test
    void rejectsLoggedBatchThatConflictsWithState() {
        Batch batch = Objects.requireNonNull(plan(create(B)).batch());
        Root taken = root.after(root.event(B, document("theirs")));

        assertThatThrownBy(() -> batch.land(new LogRow(3, 1, batch.id(), UUID.randomUUID(), 1, null, null), taken))
                .isInstanceOf(IllegalStateException.class).hasMessageContaining("configmaps/default/b");
    }

    /** Servers of all versions must agree on it, so it never changes. */
    @Test
    void theHashOfAKeyIsForEver() {
        assertThat(KeyHash.of(new Key("pods", "default", "web"))).isEqualTo(HASH);
        assertThat(KeyHash.of(new Key("nodes", "", "n\u00f6de"))).isEqualTo(WIDE);
        assertThat(KeyHash.of(new Key("pods", "a", "bc"))).isNotEqualTo(KeyHash.of(new Key("pods", "ab", "c")));
    }

    private static final long HASH = -8456538656477869580L;
    private static final long WIDE = 6248554172984931189L;
}
