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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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
                        - {name: shop-queue, copies: 4, command: [php, artisan, 'queue:work --once', 100%, $$(A), --name=shop], workingDir: /,
                           env: {A: 'x, y', B: '2'}, user: www-data, restartPolicy: Always, terminationGracePeriod: 3600s, lifecycle: {stopSignal: SIGQUIT}}"""));
        assertThat(result.err())
                .contains("is called shop-queue-1 to shop-queue-4", ":11: warning: `stdout_logfile`", "`process_name`",
                        "[group:shop] is dropped", "`password` of [inet_http_server]")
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

    @Test
    void programsThatUseTheirNumbersKeepThem() throws IOException {
        JsonNode processes = processes(
                importText("[program:web]\ncommand=serve 80%(process_num)02d\nnumprocs=2\nnumprocs_start=9"));
        assertThat(processes.findValuesAsText("name")).containsExactly("web-9", "web-10");
        assertThat(processes.findValues("command")).map(command -> command.path(1).asText()).containsExactly("8009",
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
        assertThat(processes(result).at("/0/script/commands/0").asText()).isEqualTo("exec a '$$' '$HOME'");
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
            new SupervisordImporter(false, "", jobs).read(ini);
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
