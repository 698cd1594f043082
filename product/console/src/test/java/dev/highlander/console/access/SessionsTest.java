package dev.highlander.console.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.MemorySignOuts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two servers, each with its own copy of the users file, and one store. */
class SessionsTest {
    private static final String TOKEN = "ops-0123456789abcdef";
    private static final String LINE = "ops operate " + TOKEN;

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-03-14T12:00:00Z"));
    private final MemorySignOuts store = new MemorySignOuts();
    @TempDir
    Path folder;
    private Access one;
    private Access two;

    @BeforeEach
    void startBoth() throws IOException {
        one = start("one", LINE);
        two = start("two", LINE);
    }

    @Test
    void aSignOutEndsOnlyThatSessionOnEveryServerAndAfterARestart() throws IOException {
        String ended = signIn(one);
        String other = signIn(one);
        assertThat(admits(two, ended)).isTrue();

        assertThat(one.close(ended)).isTrue();
        two.sync();

        for (Access server : List.of(one, two, start("one", LINE))) {
            assertThat(admits(server, ended)).isFalse();
            assertThat(admits(server, other)).isTrue();
        }
    }

    @Test
    void aSignOutThatCannotBeRecordedSaysSoAndIsRecordedLater() {
        String session = signIn(one);
        store.down = true;
        assertThat(one.close(session)).isFalse();
        assertThat(admits(one, session)).isFalse();

        store.down = false;
        one.sync();
        two.sync();
        assertThat(admits(two, session)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void aServerThatCannotReadTheSignOutsAcceptsNoSharedSession(int clockDirection) {
        String session = signIn(one);
        now.set(now.get().plus(Sessions.MAX_AGE.multipliedBy(clockDirection)));

        assertThat(admits(two, session)).isFalse();
        assertThat(two.cannotCheck(session)).isTrue();
        two.sync();
        assertThat(admits(two, session)).isTrue();
    }

    @Test
    void aSignInWithoutTheStoreIsValidOnlyAtThatProcess() throws IOException {
        store.down = true;
        now.set(now.get().plus(Sessions.MAX_AGE));
        String session = signIn(one);
        assertThat(admits(one, session)).isTrue();
        assertThat(one.close(session)).isTrue();
        assertThat(admits(one, session)).isFalse();

        store.down = false;
        assertThat(admits(start("one", LINE), session)).isFalse();
    }

    @Test
    void aStoreThatHasLostItsDataRevivesNoSession() throws IOException {
        String session = signIn(one);
        one.close(session);
        store.loseData();
        assertThat(admits(start("two", LINE), session)).isFalse();
    }

    @Test
    void aRemovedUserStaysSignedOutWhenTheLineIsPutBackDuringARestart() throws IOException {
        String session = signIn(one);
        Files.writeString(folder.resolve("one"), "");
        one.sync();

        Access restarted = start("one", LINE);
        assertThat(admits(restarted, session)).isFalse();
        assertThat(admits(restarted, signIn(restarted))).isTrue();
    }

    @Test
    void aUserWhoWasRemovedDuringARestartStaysSignedOutWhenTheLineIsPutBack() throws IOException {
        String session = signIn(one);
        now.set(now.get().plusSeconds(1));
        Access restarted = start("one", "");

        Files.writeString(folder.resolve("one"), LINE);
        assertThat(admits(restarted, session)).isFalse();
    }

    @Test
    void anEditOfAnotherLineEndsNoSession() throws IOException {
        String session = signIn(one);
        Files.writeString(folder.resolve("one"), "support read support-0123456789abcdef\n" + LINE);
        assertThat(admits(one, session)).isTrue();
    }

    @Test
    void theRecordStaysSmallAndForgetsNoSignOut() {
        SignOuts signOuts = SignOuts.NONE;
        for (long time = 1; time <= 2 * SignOuts.MAX_ENTRIES; time++) {
            signOuts = signOuts.with(Map.of("session-" + time, time));
        }
        SignOuts stored = SignOuts.parse(signOuts.text());

        assertThat(stored.times()).hasSize(SignOuts.MAX_ENTRIES + 1);
        for (long time = 1; time <= 2 * SignOuts.MAX_ENTRIES; time++) {
            assertThat(stored.ends("session-" + time, time)).isTrue();
        }
        assertThat(stored.ends("another", SignOuts.MAX_ENTRIES + 1)).isFalse();
    }

    private Access start(String server, String users) throws IOException {
        Access access = Access.by(List.of(), Optional.of(Files.writeString(folder.resolve(server), users)), false,
                store,
                now::get);
        access.sync();
        return access;
    }

    private static String signIn(Access server) {
        return server.open("Bearer " + TOKEN).orElseThrow();
    }

    private static boolean admits(Access server, String session) {
        return server.role("", session, Optional.empty()).isPresent();
    }
}
