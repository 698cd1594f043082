package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.commit;
import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static dev.highlander.controlplane.store.contract.Samples.outcome;
import static dev.highlander.controlplane.store.contract.Samples.present;
import static dev.highlander.controlplane.store.contract.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.testsupport.server.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several API servers on one database behave as a single store. */
@Tag("long")
class SeveralServersTest {
    private static final Key KEY = key("default", "a");

    private final String database = Server.shared().database();
    private final List<Store> opened = new ArrayList<>();

    private Store open(boolean redis) {
        Store store = Server.shared().open(database,
                config -> redis ? config.events(RedisServer.shared().uri()) : config, StoreOptions.defaults());
        opened.add(store);
        return store;
    }

    @AfterEach
    void close() {
        opened.forEach(Store::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acknowledgedWriteIsInLatestViewOfOtherServer(boolean redis) throws Exception {
        Store one = open(redis);
        Store other = open(redis);

        Revision last = add(one, KEY).revision();
        for (int i = 0; i < 200; i++) {
            Store writer = i % 2 == 0 ? one : other;
            Store reader = i % 2 == 0 ? other : one;
            last = commit(writer, Change.update(KEY, last, document("" + i))).revision();

            assertThat(text(present(reader.latest().get(KEY)))).isEqualTo("" + i);
            assertThat(reader.view().revision()).isGreaterThanOrEqualTo(last);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyWatchOnEveryServerSeesTheSameChanges(boolean redis) throws Exception {
        Store one = open(redis);
        Store other = open(redis);
        try (EventRecorder atOne = new EventRecorder(one, Revision.ZERO);
                EventRecorder atOther = new EventRecorder(other, Revision.ZERO)) {
            List<CompletableFuture<Outcome>> answers = new ArrayList<>();
            for (int i = 0; i < 1000; i++) {
                answers.add(
                        (i % 2 == 0 ? one : other).commit(Change.create(key("default", "n" + i), document("" + i))));
            }
            for (CompletableFuture<Outcome> answer : answers) {
                assertThat(answer.get(60, TimeUnit.SECONDS)).isInstanceOf(Outcome.Committed.class);
            }

            List<Event> seen = atOne.upTo(new Revision(1000));

            assertThat(seen).extracting(event -> event.revision().value())
                    .containsExactlyElementsOf(LongStream.rangeClosed(1, 1000).boxed().toList());
            assertThat(atOther.upTo(new Revision(1000))).extracting(SeveralServersTest::told)
                    .containsExactlyElementsOf(seen.stream().map(SeveralServersTest::told).toList());
        }
        assertThat(one.view().count(Range.collection("configmaps"))).isEqualTo(1000);
    }

    private static String told(Event event) {
        return event.revision() + " " + event.key() + " " + text(present(event.current()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recreatesKeyRightAfterOtherServerDeletesIt(boolean redis) throws Exception {
        Store one = open(redis);
        Store other = open(redis);
        for (int i = 0; i < 100; i++) {
            Event created = add(one, KEY);
            commit(other, Change.delete(KEY, created.revision()));
        }

        assertThat(one.latest().revision()).isEqualTo(new Revision(200));
        assertThat(one.view().get(KEY)).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void conflictReturnsEntryWrittenByOtherServer(boolean redis) throws Exception {
        Store one = open(redis);
        Store other = open(redis);
        Revision stale = add(one, KEY).revision();
        for (int i = 0; i < 50; i++) {
            Event newer = commit(other, Change.update(KEY, other.latest().revision(), document("" + i)));

            Outcome refused = outcome(one, Change.update(KEY, stale, document("late")));

            assertThat(refused).isInstanceOfSatisfying(Outcome.Conflict.class, conflict -> {
                Entry current = present(conflict.current());
                assertThat(text(current)).isEqualTo(text(present(newer.current())));
                assertThat(current.modified()).isEqualTo(newer.revision());
            });
            stale = newer.revision();
            commit(other, Change.update(KEY, stale, document("again")));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pollingFindsChangesWithoutNotification(boolean redis) throws Exception {
        Store one = open(redis);
        Store deaf = Server.shared().open(database,
                config -> (redis ? config : config.events(RedisServer.shared().uri()))
                        .pollInterval(Duration.ofMillis(50)),
                StoreOptions.defaults());
        opened.add(deaf);
        // The servers use different notification channels.
        try (EventRecorder follow = new EventRecorder(deaf, Revision.ZERO)) {
            Event event = add(one, KEY);

            assertThat(follow.upTo(event.revision())).hasSize(1);
        }
    }
}
