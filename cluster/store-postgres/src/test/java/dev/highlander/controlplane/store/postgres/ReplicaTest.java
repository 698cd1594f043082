package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.sequence.Pending;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.controlplane.store.timeline.Timeline;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches reach a replica in any order, more than once, and from a log that has diverged. */
class ReplicaTest {
    private final UUID start = UUID.randomUUID();
    private final Timeline timeline = new Timeline(Root.EMPTY, StoreOptions.defaults());
    private final Replica replica = new Replica(timeline, start);

    @Test
    void aBatchIsAppliedOnceAndOnlyAfterItsPredecessor() {
        LogRow first = row(1, creating("a"), start);
        LogRow second = row(2, creating("b"), first.batch());

        assertThat(replica.offer(second)).isEqualTo(Replica.OfferResult.OUT_OF_SEQUENCE);
        assertThat(replica.offer(first)).isEqualTo(Replica.OfferResult.APPLIED);
        assertThat(replica.offer(first)).isEqualTo(Replica.OfferResult.KNOWN);
        assertThat(replica.offer(second)).isEqualTo(Replica.OfferResult.APPLIED);
        assertThat(replica.state().position()).isEqualTo(new Position(new Revision(2), second.batch()));
    }

    @Test
    void theNextRevisionOfADivergedLogIsNotApplied() {
        LogRow diverged = row(1, creating("a"), UUID.randomUUID());

        assertThat(replica.offer(diverged)).isEqualTo(Replica.OfferResult.OUT_OF_SEQUENCE);
        assertThatThrownBy(() -> replica.after(replica.state(), diverged)).isInstanceOf(IllegalStateException.class);
        assertThat(replica.state().root().revision()).isEqualTo(Revision.ZERO);
    }

    @Test
    void aBatchWhoseChangesLeadToAnotherRevisionIsNotShown() {
        LogRow wrong = row(2, creating("a"), start);

        assertThatThrownBy(() -> replica.offer(wrong)).hasMessageContaining("ends with revision 2");
        assertThatThrownBy(() -> replica.after(replica.state(), wrong)).hasMessageContaining("ends with revision 2");
        assertThat(replica.state().root().revision()).isEqualTo(Revision.ZERO);
    }

    @Test
    void anotherServersBatchDoesNotCompleteTheOneInFlight() {
        Batch own = creating("a");
        replica.expect(own);

        assertThat(replica.offer(row(1, creating("b"), start))).isEqualTo(Replica.OfferResult.APPLIED);

        assertThat(own.committed()).isNull();
        assertThat(replica.state().root().get(key("default", "a"))).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchInFlightMayHaveBeenKeptIfTheLogWasCompactedAndNotIfItWasLost(boolean lost) {
        Batch own = creating("a");
        replica.expect(own);

        replica.restart(new Replica.State(new Root(new Revision(9), Root.EMPTY.tree(), 0),
                new Position(new Revision(9), UUID.randomUUID())), lost);

        assertThat(own.isOutcomeUnknown()).isEqualTo(!lost);
    }

    @Test
    void itsOwnBatchIsAppliedFromMemoryAndCompleted() {
        Batch own = creating("a");
        replica.expect(own);

        LogRow withoutPayload = new LogRow(1, 1, own.id(), start, own.format(), null, null);
        assertThat(replica.offer(withoutPayload)).isEqualTo(Replica.OfferResult.APPLIED);

        assertThat(own.committed()).isNotNull();
        assertThat(replica.state().root().get(key("default", "a"))).isNotNull();
    }

    @Test
    void noWatchResumesFromBeforeALeap() {
        LogRow first = row(1, creating("a"), start);
        LogRow leap = new LogRow(1000, 0, UUID.randomUUID(), first.batch(), first.format(), null, new byte[0]);
        assertThat(replica.offer(first)).isEqualTo(Replica.OfferResult.APPLIED);
        assertThat(replica.after(replica.state(), leap).root().revision()).isEqualTo(new Revision(1000));

        assertThat(replica.offer(leap)).isEqualTo(Replica.OfferResult.APPLIED);

        assertThat(timeline.oldest()).isEqualTo(new Revision(1000));
        assertThat(timeline.newest().get(key("default", "a"))).isNotNull();
    }

    @Test
    void aReloadReplacesTheStateAndItsHistory() {
        assertThat(replica.offer(row(1, creating("a"), start))).isEqualTo(Replica.OfferResult.APPLIED);
        Replica.State reloaded = new Replica.State(new Root(new Revision(9), Root.EMPTY.tree(), 0),
                new Position(new Revision(9), UUID.randomUUID()));

        replica.restart(reloaded, false);

        assertThat(replica.state()).isEqualTo(reloaded);
        assertThat(timeline.oldest()).isEqualTo(new Revision(9));
    }

    private Batch creating(String name) {
        Pending change = new Pending(Change.create(key("default", name), document(name)));
        return Objects.requireNonNull(
                BatchPlan.of(List.of(change), Root.EMPTY, new Position(Revision.ZERO, start), new Encoder()).batch());
    }

    private static LogRow row(long revision, Batch batch, UUID previous) {
        return new LogRow(revision, 1, batch.id(), previous, batch.format(), null, batch.payload());
    }
}
