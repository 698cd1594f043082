package dev.highlander.workloads.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Request;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.guard.lease.LeaseView.State;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader follows a holder that has written its Lease at time zero, and then sends heartbeats to one witness. */
class LeaseFollowerTest implements TimeSource, LeaseObject, Network {
    private static final String NAME = "default/web";
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final long STEP_MILLIS = 500;
    private static final LeaseRecord WRITTEN = new LeaseRecord("1",
            Map.of(Field.HOLDER, "a", Field.CLAIM, "claim", Field.EPOCH, "1", Field.RENEWED, Instant.EPOCH.toString(),
                    Field.WITNESS_TERMS, "claim,15000,key", Field.WITNESSES, "w,w,id,host,1,node,",
                    Field.WRITE_INTERVAL, "claim,60000"))
            .lasting(Duration.ofMinutes(15));

    private long millis;
    private long dueAt;
    private int reads;
    private LeaseView view = LeaseView.at(WRITTEN, Instant.EPOCH);
    private final Promises witness = new Promises(new Witness("w", "w", "id", "host", 1, "node", ""), this);
    private final WatchedLeases watch = new WatchedLeases(_ -> Optional.of(new LeaseWatch.Seen(WRITTEN, 0)), this);
    private LeaseFollower follower = new LeaseFollower("default", "web", _ -> this, watch, this, 0, this);

    @ParameterizedTest
    @CsvSource({"0, 1", "50, 11"})
    void aNewLeaderCountsTheLeaseAgainOnlyFromTheEndOfAnOutage(int connectedSince, int untilExpiry) {
        watch.witness(witness);
        watch.trackConnection(() -> Duration.ofSeconds(connectedSince).toNanos());
        pass(40, true);
        pass(14, false);
        follower = new LeaseFollower("default", "web", _ -> this, watch, this, nanos(), this);
        assertThat(pass(untilExpiry - 1, false)).doesNotContain(State.EXPIRED);
        assertThat(pass(1, false)).contains(State.EXPIRED);
    }

    @Test
    void aLeaderThatHearsTheHeartbeatsMakesNoRequestAndLearnsOfTheirEnd() {
        watch.witness(witness);
        assertThat(pass(40, true)).containsExactly(State.HELD);
        assertThat(reads).isZero();

        assertThat(pass(15, false)).containsExactly(State.HELD, State.SILENT, State.EXPIRED);
        assertThat(view.expired(Instant.EPOCH).time(Field.RENEWED)).as("the last heartbeat")
                .isEqualTo(Instant.ofEpochSecond(40));
    }

    @Test
    void aLeaderThatIsNotAWitnessQueriesAWitness() {
        assertThat(pass(40, true)).containsExactly(State.HELD);
        assertThat(reads).isEqualTo(1);
        assertThat(pass(18, false)).containsExactly(State.HELD, State.EXPIRED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHolderRunsOnWitnessesOnlyOnceItsWriteIsOverdue(boolean hears) {
        if (hears) {
            watch.witness(witness);
        }
        assertThat(pass(65, true)).containsExactly(State.HELD);
        assertThat(pass(15, true)).containsExactly(State.HELD, State.VOUCHED);
    }

    @Test
    void aSingleReadAllowsForTheWriteInterval() {
        assertThat(LeaseView.at(WRITTEN, Instant.ofEpochSecond(65)).state()).isEqualTo(State.HELD);
        assertThat(LeaseView.at(WRITTEN, Instant.ofEpochSecond(71)).state()).isEqualTo(State.SILENT);
        assertThat(LeaseView.at(WRITTEN.with(Field.WRITE_INTERVAL, "earlier claim,60000"), Instant.ofEpochSecond(11))
                .state()).isEqualTo(State.SILENT);
    }

    /** The states that the leader has seen, in their order. */
    private Set<State> pass(int seconds, boolean heartbeats) {
        witness.observe(NAME, Optional.of(WRITTEN));
        Set<State> states = new LinkedHashSet<>(List.of(view.state()));
        for (long end = millis + seconds * 1000L; millis < end;) {
            millis += STEP_MILLIS;
            if (heartbeats && millis % (LEASE.toMillis() / 6) == 0) {
                assertThat(witness.respond(new Request(Request.Kind.VOUCH, NAME, "key", "w", "id", 0, millis)))
                        .contains(true);
            }
            if (millis >= dueAt) {
                LeaseFollower.Reading reading = follower.read(LEASE, Instant.ofEpochMilli(millis));
                dueAt = millis + reading.pollAfter().toMillis();
                view = reading.view();
                states.add(view.state());
            }
        }
        return states;
    }

    @Override
    public Map<Witness, Boolean> ask(List<Witness> witnesses, Question question, Duration timeout) {
        Map<Witness, Boolean> responses = new HashMap<>();
        witnesses.forEach(one -> witness.respond(question.to(one)).ifPresent(granted -> responses.put(one, granted)));
        return responses;
    }

    @Override
    public Optional<LeaseRecord> read() {
        reads++;
        return Optional.of(WRITTEN);
    }

    @Override
    public Optional<LeaseRecord> write(LeaseRecord record) {
        throw new AssertionError("the follower writes nothing");
    }

    @Override
    public long nanos() {
        return Duration.ofMillis(millis).toNanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable task) {
        throw new UnsupportedOperationException();
    }
}
