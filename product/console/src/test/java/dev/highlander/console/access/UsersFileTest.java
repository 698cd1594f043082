package dev.highlander.console.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.console.CapturedLog;
import dev.highlander.console.internal.Caller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UsersFileTest {
    private static final String OPS = "ops-0123456789abcdef";
    private static final String TOKEN = "secret-0123456789abcdef";

    @AutoClose
    private final CapturedLog log = new CapturedLog("dev.highlander.console.access");
    private Path file;

    @BeforeEach
    void chooseFile(@TempDir Path folder) {
        file = folder.resolve("users");
    }

    @Test
    void eachLineGivesANameARoleAndJobs() throws IOException {
        Access access = open("\uFEFF# NAME ROLE TOKEN\r\n\r\n ops\toperate " + OPS + "\r\nci  run " + TOKEN
                + " shop/migrate blog/*");

        assertThat(caller(access, OPS)).contains(new Caller("ops", Role.OPERATE, List.of()));
        assertThat(caller(access, TOKEN)).contains(new Caller("ci", Role.RUN, List.of("shop/migrate", "blog/*")));
        assertThat(caller(access, "ops operate " + OPS)).isEmpty();
        assertThat(log.lines(file.toString())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TOKEN", "ci TOKEN", "ci TOKEN run", "TOKEN ci operate", "ci admin TOKEN",
        "ci Operate TOKEN",
        "ci run TOKEN", "ci run TOKEN migrate", "ci run TOKEN *", "ci run TOKEN */*", "ci run TOKEN shop/mi*",
        "ci run TOKEN shop/a,shop/b", "ci run TOKEN shop/a # blog/*", "ci run TOKEN shop/a TOKEN",
        "ci operate TOKEN shop/migrate", "ci read TOKEN shop/migrate", "<b> operate TOKEN", "ci operate secret"})
    void anInvalidLineGrantsNothingAndIsReportedByItsNumberAlone(String line) throws IOException {
        Access access = open("# users\n" + line.replace("TOKEN", TOKEN) + "\nops operate " + OPS);

        assertThat(caller(access, TOKEN)).isEmpty();
        assertThat(caller(access, "secret")).isEmpty();
        assertThat(caller(access, OPS)).isPresent();
        assertThat(log.lines(file.toString())).singleElement().asString().contains("line 2 ", "expected")
                .doesNotContain("secret");
    }

    @Test
    void removingAUserEndsItsSessionsEvenIfAnotherLineIsNoUtf8() throws IOException {
        Access access = open("ops operate " + OPS);
        String session = access.open("Bearer " + OPS).orElseThrow();
        assertThat(access.caller("", session, Optional.empty()).map(Caller::name)).contains("ops");

        Files.writeString(file, "# \u00e9quipe\nsupport read " + TOKEN, StandardCharsets.ISO_8859_1);

        assertThat(caller(access, OPS)).isEmpty();
        assertThat(access.caller("", session, Optional.empty())).isEmpty();
        assertThat(caller(access, TOKEN)).isPresent();
    }

    @Test
    void aSessionEndsWhenItsUserGetsTheRoleRun() throws IOException {
        Access access = open("ci operate " + TOKEN);
        String session = access.open("Bearer " + TOKEN).orElseThrow();

        Files.writeString(file, "ci run " + TOKEN + " shop/migrate");

        assertThat(access.role("", session, Optional.empty())).isEmpty();
    }

    @Test
    void anEmptyFileAdmitsNobodyAndAMissingOneIsAnErrorOnlyAtTheStart() throws IOException {
        assertThatThrownBy(() -> Access.by(List.of(), Optional.of(file), false, null, InstantSource.system()))
                .hasMessageContaining("cannot be read");
        Access access = open("");
        assertThat(access.role("", "", Optional.empty())).isEmpty();
        Files.writeString(file, "ops operate " + OPS);
        assertThat(caller(access, OPS)).isPresent();

        Files.delete(file);

        assertThat(caller(access, OPS)).isPresent();
        assertThat(caller(access, OPS)).isPresent();
        assertThat(log.lines("credentials-not-read file=\"" + file)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"OPERATE, run TOKEN shop/a, RUN", "READ, run TOKEN shop/a, RUN", "OPERATE, read TOKEN, OPERATE",
        "READ, operate TOKEN, OPERATE"})
    void aTokenThatIsAlsoInATokenFileIsReportedAndRunPrevails(Role ofFile, String user, Role expected)
            throws IOException {
        TokenFile tokens = TokenFile.open(ofFile, Files.writeString(file.resolveSibling("tokens"), TOKEN));
        Files.writeString(file, "ci " + user.replace("TOKEN", TOKEN));

        Access access = Access.by(List.of(tokens), Optional.of(file), false, null, InstantSource.system());

        assertThat(caller(access, TOKEN).map(Caller::role)).contains(expected);
        assertThat(log.lines(file.toString())).singleElement().asString().contains("users:1", "tokens:1")
                .doesNotContain(TOKEN);
    }

    @Test
    void aTokenOnSeveralLinesHasOnlyTheJobsOfItsFirstRunLine() throws IOException {
        Access access = open("ops operate %1$s\nci run %1$s shop/a\nother run %1$s blog/*".formatted(TOKEN));

        assertThat(caller(access, TOKEN)).contains(new Caller("ci", Role.RUN, List.of("shop/a")));
        assertThat(log.lines(file.toString())).hasSize(2);
    }

    @Test
    void aLineOfATokenFileIsOneTokenEvenIfItLooksLikeAUser() throws IOException {
        String line = "ci run " + TOKEN + " shop/a";
        Access access = Access.by(List.of(TokenFile.open(Role.READ, Files.writeString(file, line))), Optional.empty(),
                false, null,
                InstantSource.system());

        assertThat(caller(access, line)).contains(new Caller("read token", Role.READ, List.of()));
        assertThat(caller(access, TOKEN)).isEmpty();
    }

    @Test
    void neitherRunNorReadIncludesTheOther() {
        assertThat(Role.values()).filteredOn(Role.RUN::covers).containsExactly(Role.RUN);
        assertThat(Role.values()).filteredOn(Role.READ::covers).containsExactly(Role.READ);
    }

    @Test
    void eachProblemIsLoggedOnceAndOnlyTheFirstAreListed() throws IOException {
        Access access = open("bad\n".repeat(1000));
        Files.writeString(file, "bad\n".repeat(1000) + "ops operate " + OPS);

        assertThat(caller(access, OPS)).isPresent();
        assertThat(log.lines("credential-ignored file=\"" + file)).hasSize(21);
        assertThat(UsersFile.problems(file)).hasSize(21).last().asString().contains("980 more lines");
    }

    @Test
    void aFileAboveTheLimitIsRefused() throws IOException {
        open("#".repeat(CredentialFile.MAX_BYTES));
        assertThatThrownBy(() -> open("#".repeat(CredentialFile.MAX_BYTES + 1))).hasMessageContaining("1 MiB");
        assertThat(UsersFile.problems(file)).singleElement().asString().contains("1 MiB");
    }

    private Access open(String text) throws IOException {
        return Access.by(List.of(), Optional.of(Files.writeString(file, text)), false, null, InstantSource.system());
    }

    private static Optional<Caller> caller(Access access, String token) {
        return access.caller("Bearer " + token, "", Optional.empty());
    }
}
