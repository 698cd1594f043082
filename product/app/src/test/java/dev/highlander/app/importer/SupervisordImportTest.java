package dev.highlander.app.importer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.importer.ImportCommandTest.Result;
import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated("replaces System.out")
class SupervisordImportTest {
    @TempDir
    Path folder;

    @Test
    void aProgramKeepsItsSettingsAndEachLossIsNamed() throws IOException {
        Result result = importText("""
                [program:Shop_queue]
                command = php artisan "queue:work --once" 100%% $(A)   ; a comment
                    --name=%(group_name)s
                process_name=%(program_name)s_%(process_num)02d
                User: www-data
                numprocs=4
                autorestart=true
                stopsignal=quit
                stopwaitsecs=3600
                stopasgroup=true
                environment=A="x, y",B=2
                stdout_logfile=/var/log/%(process_num)s.log
                [group:shop]
                programs=Shop_queue
                [inet_http_server]
                password=s3cret
                """);

        assertThat(result.code()).isZero();
        assertThat(processes(result)).isEqualTo(new YAMLMapper().readTree(
                """
                        - {name: shop-queue, copies: 4, command: [/usr/bin/env, --ignore-signal=PIPE, php, artisan, 'queue:work --once', 100%, $$(A), --name=shop], workingDir: /,
                           env: {A: 'x, y', B: '2'}, user: www-data, restartPolicy: Always, restartDelay: 1s, stdin: true, stopAsGroup: true,
                           terminationGracePeriod: 3600s, lifecycle: {stopSignal: SIGQUIT}}"""));
        assertThat(result.err())
                .contains("is called shop-queue-1 to shop-queue-4", "[group:shop] is dropped",
                        "are not needed: process_name, stdout_logfile, [inet_http_server]")
                .doesNotContain("s3cret");
        assertThat(ImportCommandTest
                .run("validate", Files.writeString(folder.resolve("out.yaml"), result.out()).toString()).err())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            priority=1        | --host     | restartPolicy: OnFailure | startAtBoot: true
            autorestart=false | --host     | maxRestarts: 0           | startAtBoot: true
            autorestart=off   | --failover | maxRestarts: 0           | failover: true
            user=33           | --host     | runAsUser: 33            | terminationGracePeriod: 10s
            """)
    void supervisordsDefaultsAreWrittenOut(String line, String option, String field, String other) throws IOException {
        Result result = importText("[program:a]\ncommand=a\n" + line,
                option.equals("--host") ? new String[0] : new String[]{option});
        assertThat(result.out()).contains(field, other);
        assertThat(result.err().contains("excludes `startAtBoot`")).isEqualTo(option.equals("--failover"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            user=own | user=daemon | own    | ''
            ''       | user=daemon | daemon | will run as daemon, the user of [supervisord]: a
            ''       | ''          | option | will run as option, as --user says: a
            """)
    void aProgramAlwaysGetsAUser(String ofProgram, String ofDaemon, String user, String note) throws IOException {
        Result result = importText("[supervisord]\n" + ofDaemon + "\n[program:a]\ncommand=a\n" + ofProgram, "--user",
                "option");
        assertThat(processes(result).at("/0/user").asText()).isEqualTo(user);
        assertThat(result.err()).contains(note);
    }

    @Test
    void withoutAnyUserAProgramGetsTheImportingAccount() throws IOException {
        Result result = importText("[program:a]\ncommand=a");
        assertThat(processes(result).at("/0/user").asText()).isEqualTo(System.getProperty("user.name"));
        assertThat(result.err()).contains("your account", "--user");
    }

    @ParameterizedTest
    @CsvSource({"000,false", "002,false", "070,false", "027,true", "077,true"})
    void onlyANarrowerUmaskIsTakenFromTheDaemon(String umask, boolean taken) throws IOException {
        Result result = importText("[supervisord]\numask=" + umask + "\n[program:a]\ncommand=a");
        assertThat(result.out().contains("umask " + umask)).isEqualTo(taken);
        assertThat(result.err().contains("wider than 022")).isEqualTo(!taken);
    }

    @Test
    void passwordsAreNamedButNotShown() throws IOException {
        Result result = importText(
                "[program:a]\ncommand=a\nenvironment=DB_PASSWORD=s3cret,URL=\"db://me:s3cret@host\",PASSENGERS=2");
        assertThat(result.err()).contains("Secret: DB_PASSWORD, URL\n").doesNotContain("s3cret");
    }

    @Test
    void valuesAreReadAsSupervisordReadsThem() throws IOException {
        JsonNode process = processes(importText(
                "[supervisord]\nenvironment=F=\"%%%%Y\"\n[program:a]\ncommand=a\ndirectory=%(here)s/..\nstopsignal=6"))
                .get(0);
        assertThat(process.at("/env/F").asText()).isEqualTo("%Y");
        assertThat(process.path("workingDir").asText()).isEqualTo(String.valueOf(folder.getParent()));
        assertThat(process.at("/lifecycle/stopSignal").asText()).isEqualTo("SIGABRT");
    }

    @ParameterizedTest
    @CsvSource({"''", "umask=002"})
    @EnabledOnOs(OS.LINUX)
    void aProgramIgnoresSigpipe(String line) throws IOException {
        JsonNode process = processes(importText("[program:a]\ncommand=grep SigIgn /proc/self/status\n" + line)).get(0);
        String mask = output(process.path("command").valueStream().map(JsonNode::asText).toList(), Map.of());
        assertThat(Long.parseUnsignedLong(mask.substring("SigIgn:".length()).strip(), 16) & (1 << 12)).isNotZero();
    }

    @Test
    void limitsCountTheWholeInput() throws IOException {
        String programs = IntStream.range(0, 100).mapToObj(i -> "[program:p" + i + "]\ncommand=x\n")
                .collect(Collectors.joining());
        assertThat(importText("[DEFAULT]\nk=" + "v".repeat(50_000) + "\n" + programs).err())
                .contains("more than 4 MiB together");
        assertThat(importText(programs + "[include]\nfiles=" + "a/b/c/d/e/f/g/h/i/j ".repeat(10_001)).err())
                .contains("more than 100000 paths together");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', textBlock = """
            job >> /var/log/job 2>&1 ! true
            job 2>/dev/null          ! true
            job &>job.log            ! true
            dump > backup.sql        ! false
            job 2>&1 | logger        ! false
            job >&2                  ! false
            """)
    void aRedirectionCountsIfItHidesErrors(String command, boolean hides) {
        assertThat(Redirections.hideErrors(command)).isEqualTo(hides);
    }

    @Test
    void programsThatUseTheirNumbersKeepThem() throws IOException {
        JsonNode processes = processes(
                importText("[program:web]\ncommand=serve 80%(process_num)02d\nnumprocs=2\nnumprocs_start=9"));
        assertThat(processes.findValuesAsText("name")).containsExactly("web-9", "web-10");
        assertThat(processes.findValues("command")).map(command -> command.path(3).asText()).containsExactly("8009",
                "8010");
    }

    /** A tilde is a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            [program:b]~command=b~autostart=false      | autostart=false
            [program:b]~command=b~user=%(ENV_USER)s    | `user` depends on supervisord's variables
            [program:b]~command=date +%s               | write a percent sign as %%
            [program:b]~command=b %(nothing)s          | %(nothing)s
            [program:b]~command=sh -c "a ; b"          | not closed
            [program:b]~command=b~environment=A=a@b    | put each value in quotes
            [program:b]~command=b~directory=srv        | absolute path
            [program:b]~command=b~numprocs=101         | from 1 to 100
            [program:b]~command=b~stopsignal=STOP      | expected one of SIGHUP
            [program:b]~command=b~autorestart=always   | expected true or false
            [program:b]~user=b                         | `command` is missing
            [program:A_2]~command=b                    | default/a-2 is in the file twice
            [eventlistener:b]~command=b                | an event listener
            [fcgi-program:b]~command=b                 | FastCGI
            [include]~files=%(ENV_HOME)s/*.conf        | %(ENV_HOME)s
            """)
    void whatCannotBeTranslatedIsNamedAndLeftOut(String section, String cause) throws IOException {
        Result result = importText("[program:a]\ncommand=a\nnumprocs=2\n" + section.replace('~', '\n'));
        assertThat(result.code()).isOne();
        assertThat(result.err()).contains("not imported", cause);
        assertThat(processes(result)).hasSize(1);
    }

    @Test
    void includedFilesAreReadInOrderWithTheirOwnDirectory() throws IOException {
        Path included = Files.createDirectory(folder.resolve("conf.d"));
        Files.writeString(included.resolve("1.conf"), "[program:a]\ncommand=first\ndirectory=%(here)s");
        Files.writeString(included.resolve("2.conf"), "[program:a]\ncommand=second\n[include]\nfiles=../main.conf");
        Files.writeString(included.resolve(".3.conf"), "[program:hidden]\ncommand=hidden");

        Result result = importText(
                "[supervisord]\nenvironment=A=1\nuser=shop\n[include]\nfiles=conf.d/*.conf none.conf");

        assertThat(processes(result)).hasSize(1);
        assertThat(result.out()).contains("second", "workingDir: " + included, "user: shop", "A: \"1\"");
        assertThat(result.err()).contains("no file matches none.conf", "ignored in an included file");
    }

    @Test
    void variablesAreExpandedAtTheStartAndNeverByTheImporter() throws Exception {
        Result result = importText(
                """
                        [program:a]
                        command=sh -c 'printf "%%s|" "$PWD" "$A" "$B" "$(umask)" "$@"' sh %(ENV_WORDS)s "%(ENV_WORDS)s" %(ENV_A)s x%(ENV_B)s
                        environment=A="new",B="$%(ENV_A)s"
                        directory=%(ENV_HOME)s
                        umask=002
                        """);
        List<String> command = processes(result).at("/0/command").valueStream().map(JsonNode::asText).toList();

        assertThat(output(command, Map.of("HOME", "/usr", "A", "old", "WORDS", "a *")))
                .isEqualTo("/usr|new|$old|0002|a|*|a *|new|x$old|");
        assertThat(output(command, Map.of("HOME", "/usr", "A", "old"))).contains("WORDS").doesNotContain("|");
        assertThat(result.err()).contains("`envFile`");
    }

    @Test
    void twoDollarsInACommandBecomeAScriptAndInAVariableLeaveTheProgramOut() throws IOException {
        Result result = importText(
                "[program:a]\ncommand=a $$ $HOME\n[program:b]\ncommand=b\nenvironment=P=\"pa$$word\"");

        assertThat(processes(result)).hasSize(1);
        assertThat(processes(result).at("/0/script/commands/0").asText())
                .isEqualTo("trap '' PIPE; exec a '$$' '$HOME'");
        assertThat(result.err()).contains("not imported: [program:b]: the variable `P`", "`envFile`");
    }

    @Test
    void aWrongKindOfFileGetsItsRemedy() throws IOException {
        assertThat(importText("[Service]\nExecStart=a").err()).contains("unit of systemd");
        assertThat(importText("[program:a]\ncommand=a\ns3cret").err()).contains("main.conf:3: this line")
                .doesNotContain("s3cret");
        assertThat(ImportCommandTest.run("import", folder.resolve("main.conf").toString()).err())
                .contains("add --host");
    }

    @Test
    void anyWordsSurviveQuotingAndLayout() throws NotImportable {
        List<String> pieces = List.of("a", " ", "\"", "'", "\\", "%", "$", "=", ":", "[", "]", "é", "x;", "x#", "*");
        for (int seed = 0; seed < 2000; seed++) {
            Random random = new Random(seed);
            List<String> words = Stream.generate(() -> text(random, pieces, random.nextInt(5)))
                    .limit(1 + random.nextInt(4)).toList();
            StringBuilder file = new StringBuilder(
                    "[program:a]\r\nCommand" + text(random, List.of("=", " = ", ":\t"), 1));
            for (String word : words) {
                String escaped = word.replace("%", "%%");
                file.append(random.nextBoolean()
                        ? "'" + escaped.replace("'", "'\\''") + "'"
                        : '"' + escaped.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
                file.append(text(random, List.of(" ", "\t", "\n  ", " ; note\n\t", "\n\n# note\n "), 1));
            }
            IniFile ini = new IniFile();
            ini.read("file", file.toString(), null);
            IniFile.Section section = ini.sections().getFirst();
            String command = new SupervisordProgram(section, "a", new IniFile.Section("", section.at(), Map.of()))
                    .process(0).command();

            assertThat(SupervisordText.words(command)).as("seed %d: %s", seed, file).map(SupervisordText.Word::text)
                    .isEqualTo(words);
        }
    }

    @Test
    void anyTextIsImportedOrRefusedWithAMessage() {
        List<String> pieces = List.of("\n[program:b]\ncommand=", "\n[group:g]\nprograms=a,", "\n[supervisord]",
                "\nenvironment=A=", "\ndirectory=/",
                "\nnumprocs=2", "\numask=", "\nuser=", "%(ENV_A)s", "%(process_num)02d", "%(host_node_name)s", "%", "(",
                "\"", "'", "\\", "#", " ",
                "\n ", ",B=", "a", "7", "\uD83D\uDE00");
        int imported = 0;
        for (int seed = 0; seed < 3000; seed++) {
            String file = "[program:a]\ncommand=a " + text(new Random(seed), pieces, 8);
            ImportedJobs jobs = new ImportedJobs(ImportedJobs.Form.config, Optional.empty());
            IniFile ini = new IniFile();
            try {
                ini.read("file", file, null);
            } catch (UserError e) {
                assertThat(e).hasMessageStartingWith("file:");
                continue;
            }
            new SupervisordImporter(new SupervisordImporter.DefaultUser("shop", ""), false, "", jobs).read(ini);
            assertThat(jobs.count() + jobs.leftOut()).as("seed %d: %s", seed, file).isPositive();
            assertThat(jobs.yaml()).as("seed %d: %s", seed, file).doesNotContain("\0", "\\x00", "\\u0000");
            imported += jobs.count();
        }
        assertThat(imported).isGreaterThan(300);
    }

    private static String text(Random random, List<String> pieces, int count) {
        return random.ints(count, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
    }

    private static String output(List<String> command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(variables);
        return new String(ChildProcesses.start(builder).getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static JsonNode processes(Result result) throws IOException {
        return result.yaml().at("/workloads/processes");
    }

    private Result importText(String text, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("import", "--host", Files.writeString(folder.resolve("main.conf"), text).toString()));
        arguments.addAll(List.of(options));
        return ImportCommandTest.run(arguments.toArray(String[]::new));
    }
}
