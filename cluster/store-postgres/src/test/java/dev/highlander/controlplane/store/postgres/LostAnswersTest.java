package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.testkit.FaultProxy;
import dev.highlander.testkit.FaultProxy.Direction;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change is applied once, even if the database's response is lost. */
@Tag("integration")
class LostAnswersTest {
    private final Server server = Server.shared();
    private final String database = server.database();
    private FaultProxy proxy;
    private Store store;

    @BeforeEach
    void open() throws Exception {
        proxy = new FaultProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
        store = PostgresStore.open(Server.config(database, proxy.port()).answerTimeout(Duration.ofMillis(400))
                .patience(Duration.ofSeconds(2)).build(), StoreOptions.defaults());
        add(store, key("default", "first"));
    }

    @AfterEach
    void close() {
        proxy.close();
        store.close();
    }

    private long logged() {
        return Long.parseLong(server.query(database, "select max(revision) from highlander_log").getFirst());
    }

    @Test
    void aChangeWhoseAnswerGetsLostIsMadeOnceAndAcknowledged() throws Exception {
        for (int i = 2; i < 6; i++) {
            long before = i - 1L;
            proxy.silence(Direction.TO_CLIENT);
            CompletableFuture<Outcome> answer = store.commit(Change.create(key("default", "n" + i), document("n")));
            await().until(() -> logged() > before);
            assertThat(answer).isNotDone();

            // The order matters: otherwise the response would arrive.
            proxy.reset();
            proxy.silence();

            assertThat(answer.get(60, TimeUnit.SECONDS)).isInstanceOfSatisfying(Outcome.Committed.class,
                    committed -> assertThat(committed.event().revision()).isEqualTo(new Revision(before + 1)));
        }
        assertThat(logged()).isEqualTo(5);
    }

    /** The first request may reach the log only after the check that precedes its repetition, so that check proves nothing about it. */
    @Test
    void aRepeatedAppendIsNotAcknowledgedUntilTheStandbyHasConfirmedItAfterwards() {
        server.execute(database, """
                create sequence confirmations;
                create function confirm_once() returns trigger language plpgsql as $$ begin
                  if nextval('confirmations') > 1 then raise exception 'the standby is away'; end if;
                  return new;
                end $$;
                create trigger confirm_once before insert on highlander_snapshot_parts
                  for each row execute function confirm_once()""");
        proxy.silence(Direction.TO_CLIENT);
        CompletableFuture<Outcome> answer = store.commit(Change.create(key("default", "second"), document("n")));
        await().until(() -> logged() == 2);

        proxy.reset();
        proxy.silence();

        assertThatThrownBy(() -> answer.get(60, TimeUnit.SECONDS))
                .hasMessageContaining("it is not known whether the change was kept");
    }

    /** The trigger stands for a pooler that sends the confirmation to a promoted standby, which has never received the batch. */
    @Test
    void aRepeatedAppendIsNotAcknowledgedByAServerThatLacksIt() {
        server.execute(database, """
                create function lose_batch() returns trigger language plpgsql as $$ begin
                  delete from highlander_log where revision = 2;
                  return new;
                end $$;
                create trigger lose_batch before insert on highlander_snapshot_parts
                  for each row execute function lose_batch()""");
        proxy.silence(Direction.TO_CLIENT);
        CompletableFuture<Outcome> answer = store.commit(Change.create(key("default", "second"), document("n")));
        await().until(() -> logged() == 2);

        proxy.reset();
        proxy.silence();

        await().until(answer::isDone);
        // A store that has noticed the loss may commit the change at a later revision.
        assertThat(answer.isCompletedExceptionally() || logged() > 2).as("%s has failed, or is in the log", answer)
                .isTrue();
    }

    @Test
    void timedOutCommitReportsUnknownOutcome() throws Exception {
        proxy.silence(Direction.TO_CLIENT);

        CompletableFuture<Outcome> answer = store.commit(Change.create(key("default", "second"), document("n")));

        assertThatThrownBy(() -> answer.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(StoreException.class)
                .hasMessageContaining("it is not known whether the change was kept");
        assertThat(store.view().revision()).isEqualTo(new Revision(1));

        // The change was committed, and becomes visible once the connection is back.
        proxy.heal();
        await().until(() -> store.view().get(key("default", "second")) != null);
        assertThat(add(store, key("default", "third")).revision()).isEqualTo(new Revision(3));
    }

    @Test
    void unsentCommitFailsAndIsNeverApplied() throws Exception {
        proxy.sever();

        CompletableFuture<Outcome> answer = store.commit(Change.create(key("default", "second"), document("n")));

        assertThatThrownBy(() -> answer.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(StoreException.class);
        proxy.heal();
        await().until(() -> store.statistics().writes().failure() == null);
        assertThat(add(store, key("default", "second")).revision()).isEqualTo(new Revision(2));
    }
}
