package dev.highlander.app.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.highlander.app.Main;
import dev.highlander.resources.Script;
import dev.highlander.testsupport.ChildProcesses;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated("replaces System.out")
class ImportCommandTest {
    private static final String CRON_JOB = """
            apiVersion: batch/v1
            kind: CronJob
            metadata: {name: report, namespace: shop, uid: x, labels: {team: a}, annotations: {meta.helm.sh/release-name: shop}}
            spec:
              schedule: CRON_TZ=Asia/Tokyo 0 3 * * *
              jobTemplate:
                metadata: {creationTimestamp: null}
                spec:
                  backoffLimit: "2"
                  ttlSecondsAfterFinished: 60
                  template:
                    spec:
                      restartPolicy: Never
                      containers: [{name: report, image: "report:1", args: ["no", "010"]}]
                      volumes: [{name: key, secret: {secretName: key, defaultMode: 0400}}]
            """;

    @TempDir
    Path folder;

    record Result(int code, String out, String err) {
        JsonNode yaml() throws IOException {
            return new YAMLMapper().readTree(out);
        }

        JsonNode job(int index) throws IOException {
            return yaml().at("/workloads/cronJobs/" + index);
        }
    }

    @BeforeEach
    void writeAccounts() throws IOException {
        Files.writeString(folder.resolve("passwd"),
                "root:x:0:0::/root:/bin/sh\nbackup:x:34:35::" + folder + ":/bin/false\n");
        Files.writeString(folder.resolve("group"), "disk:x:6:other,backup\nbackup:x:35:\n");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '^', textBlock = """
            false; echo on                      => on/0
            false | true                        => 0
            echo a; exit 3                      => a/3
            false && echo no                    => 1
            ls passwd # in the home directory   => passwd/0
            echo 5\\% $LOGNAME $PATH            => 5% backup /usr/bin:/bin/0
            false; cat%it's $HOME%5\\%          => it's $HOME/5%/0
            (sleep 0.1; echo late) & false      => late/1
            """)
    void aCommandPrintsAndExitsAsUnderCron(String command, String expected) throws Exception {
        assertThat(execute(crontab("@daily " + command).job(0), "")).isEqualTo(expected);
    }

    @Test
    void aShellOfAnotherFamilyGetsOnlyTheCommand() throws Exception {
        assertThat(execute(crontab("SHELL=/bin/echo\n@daily print('a')").job(0), "")).isEqualTo("-c print('a')/0");
    }

    @Test
    void variablesApplyToLaterLinesAndAreNotExpanded() throws IOException {
        Result result = crontab(
                "@hourly a\nSHELL=/bin/bash\nCRON_TZ=Asia/Tokyo\nA = ' pa$$word $(HOME) '\nB=no\n@daily echo $(B) $(date)");
        assertThat(result.job(0).path("env").has("A")).isFalse();
        assertThat(result.yaml().findValuesAsText("timeZone")).containsExactly("Europe/Berlin", "Asia/Tokyo");
        assertThat(result.yaml().findValuesAsText("shell")).containsExactly("/bin/sh", "/bin/bash");
        assertThat(result.job(1).at("/env/A").textValue()).isEqualTo(" pa$$$word $$(HOME) ");
        assertThat(result.out).contains("B: \"no\"", "echo $$(B) $(date)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"config", "resources"})
    void theResultIsValidAndHasNeitherRetriesNorAToken(String form) throws IOException {
        Result result = crontab("09,39 3 * * 7 a && b | c", "-o", form, "-n", "shop");
        assertThat(result.code).isZero();
        assertThat(result.out).contains("backoffLimit: 0", "strict: false", "automountServiceAccountToken: false",
                "namespace: shop");
        assertThat(result.err).contains("without a double run").doesNotContain("warning");
        assertValid(result);
    }

    @Test
    void bothDayFieldsMustMatchIfOneBeginsWithAStar() throws Exception {
        Result result = crontab("0 0 1-7 * */7 echo ran\n0 0 1,15 * MON a\n0 0 */1 * 1 a\n0 0 */2 * 5-7 a");
        assertThat(result.yaml().findValuesAsText("schedule")).containsExactly("0 0 1-7 * *", "0 0 1,15 * mon",
                "0 0 * * 1", "0 0 */2 * *");
        assertThat(result.job(3).toString()).contains("[!056]");
        assertThat(execute(result.job(0), "")).as("a manual run").isEqualTo("ran/0");
        assumeTrue(OS.LINUX.isCurrentOs(), "needs GNU date");
        assertThat(execute(result.job(0), "2026-01-03T23:00:00Z")).as("Sunday in Berlin").isEqualTo("ran/0");
        assertThat(execute(result.job(0), "2026-01-04T23:00:00Z")).isEqualTo("not due on this weekday/0");
    }

    @Test
    void theUserColumnBecomesIdsAndIsNeverGuessed() throws IOException {
        String text = "@daily backup dump all\n@daily absent dump\n";
        Result result = run("import", write("cron.d/db", text), "--accounts", folder.toString());
        assertThat(result.job(0).at("/template/spec/securityContext"))
                .hasToString("{\"runAsUser\":34,\"runAsGroup\":35,\"supplementalGroups\":[6]}");
        assertThat(result.err).contains("db:2: not imported: the user `absent` is unknown");
        assertThat(run("import", write("copy", text), "--accounts", folder.toString()).err).contains("copy:1",
                "--system");
        assertThat(run("import", write("spool/cron/backup", "@daily dump"), "--accounts", folder.toString()).out)
                .contains("runAsUser: 34");
        assertThat(run("import", write("mine", "@daily dump")).out).contains("dump").doesNotContain("runAsUser");
    }

    @ParameterizedTest
    @CsvSource({"@reboot a,declare a process", "61 * * * * a,the minute `61`", "0 0 3 * * * a,five time fields",
        "* * * * *,and a command",
        "@daily a \\,backslash", "export A=b,NAME=value", "@daily caf\uFFFD,UTF-8"})
    void aSkippedEntryIsReportedWithItsLineNumber(String line, String cause) throws IOException {
        Result result = crontab("MAILTO=ops\n@daily kept\n" + line);
        assertThat(result.code).isOne();
        assertThat(result.yaml().findValuesAsText("name")).containsExactly("kept");
        assertThat(result.err).contains("tab:1: warning: MAILTO", "tab:3: not imported", cause);
    }

    @Test
    void jobsAreNamedAfterTheirPrograms() throws IOException {
        assertThat(crontab("@daily cd /srv && A=1 nice -n 5 python3 bin/Send_Mail.py\n@daily ./send-mail\n@daily :")
                .yaml().findValuesAsText("name"))
                .containsExactly("send-mail", "send-mail-2", "job");
    }

    @Test
    void aFileFromWindowsGivesTheSameResult() throws IOException {
        assertThat(crontab("\uFEFFA=é \r\n 0\t3  * * *\ta \r\n").out).contains("é")
                .isEqualTo(crontab("A=é\n0 3 * * * a\n").out);
    }

    @Test
    void tooLargeOrEmptyInputPrintsNoResult() throws IOException {
        Map<String, String> inputs = Map.of("larger than 1 MiB", "#".repeat((1 << 20) + 1), "has no job", "# nothing",
                "grows past 1 MiB", "A=" + "x".repeat(8000) + "\n@daily a".repeat(200));
        for (Map.Entry<String, String> input : inputs.entrySet()) {
            Result result = crontab(input.getValue());
            assertThat(result.err).contains(input.getKey());
            assertThat(result.out).isEmpty();
            assertThat(result.code).isEqualTo(2);
        }
    }

    @Test
    void aCronJobKeepsItsPodAndKubernetesDefaults() throws IOException {
        Result result = run("import", write("job.yaml", CRON_JOB + "---\nkind: Secret\n"));
        assertThat(result.yaml()).isEqualTo(new YAMLMapper().readTree("""
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadCronJob
                metadata: {name: report, namespace: shop, labels: {team: a}}
                spec:
                  schedule: 0 3 * * *
                  timeZone: Asia/Tokyo
                  concurrencyPolicy: Allow
                  backoffLimit: 2
                  template:
                    spec:
                      restartPolicy: Never
                      containers: [{name: report, image: "report:1", args: ["no", "010"]}]
                      volumes: [{name: key, secret: {secretName: key, defaultMode: 256}}]
                """));
        assertThat(result.err).contains("job.yaml:10: warning: spec.jobTemplate.spec.ttlSecondsAfterFinished",
                "job.yaml:17: warning: this Secret");
        assertValid(result);
        assertValid(run("import",
                write("list.json", "{\"kind\": \"List\", \"items\": [" + new YAMLMapper().readTree(CRON_JOB) + "]}"),
                "-o", "config"));
    }

    @ParameterizedTest
    @CsvSource({"backoffLimit,parallelism,a single pod", "team: a,managed-by: k8-highlander,already",
        "Asia/Tokyo,Mars,timeZone", "backoffLimit,podFailurePolicy,evicted",
        "backoffLimit,managedBy,another controller",
        "containers: [,'containers: [{name: main, image: dump}, ',initContainers",
        "CronJob,cronjob,expected `kind: CronJob`", "jobTemplate,job,`jobTemplate`", "name: report,name: a.b,a.b"})
    void aCronJobThatCannotBeKeptIsLeftOut(String from, String to, String cause) throws IOException {
        assertThat(run("import", write("job.yaml", CRON_JOB.replace(from, to))).err)
                .contains("job.yaml:1: not imported", cause);
    }

    @Test
    void twoDollarsInACommandBecomeAScriptAndInAVariableLeaveTheJobOut() throws IOException {
        Result result = crontab("A=a\n@daily a | b >tmp.$$; c $(A) $HOME\nPASSWORD=pa$$word\n@daily d", "--host");

        assertThat(result.job(0).at("/script").toString())
                .isEqualTo("{\"strict\":false,\"commands\":[\"set +e\",\"a | b >tmp.$$; c $$(A) $HOME\"]}");
        assertThat(result.out).doesNotContain("word");
        assertThat(result.err).contains(":4: not imported: the variable `PASSWORD`", "`envFile`");
    }

    @Test
    void aHostProgramSaysOnlyWhatDiffersFromTheDefaultsAndKeepsTheComments() throws IOException {
        Result result = crontab("MAILTO=\"\"\n# Free\u2028space\n37 4 * * * df -h / >\"it's.$USER\"\n# The end",
                "--host");
        assertThat(result.out).isEqualTo("""
                workloads:
                  cronJobs:
                  # Free space
                  - name: df
                    schedule: 37 4 * * *
                    timeZone: Europe/Berlin
                    user: backup
                    command: [/bin/sh, -c, 'df -h / >"it''s.$USER"']
                    concurrencyPolicy: Allow
                    startingDeadlineSeconds: 300
                  # The end
                """);
        assertThat(result.err).doesNotContainIgnoringCase("warning");
        assertValid(result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            cd /app && python3 manage.py clearsessions | cd /app && python3 manage.py send_digest | manage-clearsessions manage-send-digest
            bash -l -c 'cd /a && X=1 bundle exec rake map:new' | bash -lc 'cd /a && bundle exec rake bill' | rake-map-new rake-bill
            cd /srv/shop && php artisan run >/dev/null | cd /srv/blog && php artisan run | artisan-run-shop artisan-run-blog
            /app/manage.py clearsessions >>/var/log/a  | php /var/www/shop/cron.php >/tmp/a | manage-clearsessions cron-shop
            echo "still alive" >>/var/log/alive        | cd /srv/wiki && php cron.php    | echo-still cron-wiki
            curl -s https://example.org/ping           | cron                            | curl-example cron
            flock -n /run/a sudo -u shop report        | /usr/bin/backup.sh --full       | report backup
            backup                                     | backup --full                   | backup backup-full
            backup                                     | backup                          | backup backup-2
            """)
    void theNamesOfHostProgramsTellThemApart(String first, String second, String names) throws IOException {
        Result result = crontab("@daily " + first + "\n@daily " + second, "--host");
        assertThat(result.yaml().findValuesAsText("name")).containsExactly(names.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
            /bin/magento cron:run 2>&1 | grep -v "Ran jobs" >>log 2>&1 => ends with `grep`
            test -x /usr/bin/certbot && certbot -q renew               => the test before `&&`
            librenms /opt/librenms/cronic poller                       => pass --system
            """)
    void aLineWhoseRunsWouldFailGetsAWarning(String command, String warning) throws IOException {
        assertThat(crontab("@daily " + command, "--host").err).contains(warning);
    }

    @Test
    void outputIsNotifiedWhereCronWouldMailIt() throws IOException {
        Result result = crontab("@daily a\n@daily -n b\nMAILTO=\n@daily c\nMAILTO=ops\n@daily d", "--host");
        assertThat(result.yaml().findParents("notifyOnOutput")).extracting(job -> job.path("name").asText())
                .containsExactly("a", "d");
        assertThat(result.job(1).at("/command/2").asText()).isEqualTo("b");
        assertThat(result.err).contains("tab:2: warning: `-n`", "umask");
        String receiver = result.err.substring(result.err.indexOf("  notifications:")).indent(-2);
        assertValid(new Result(0, result.out + receiver, ""));
    }

    @Test
    void rebootBecomesAProcessOfOneServerWhileJobsFailOver() throws IOException {
        Result result = crontab("@daily a\n@reboot b", "--host", "--failover", "--server", "one");
        assertThat(result.job(0).toString()).contains("\"failover\":true,\"server\":\"one\"");
        assertThat(result.yaml().at("/workloads/processes/0")).isEqualTo(new YAMLMapper().readTree(
                "{name: b, server: one, user: backup, command: [/bin/sh, -c, b], startAtBoot: true, maxRestarts: 0}"));
        assertThat(result.err).contains("starts at once", "no daemon");
        assertValid(result);
        assertThat(crontab("@daily a", "--failover").err).contains("add --host");
    }

    @Test
    void withoutHostOrAnImageItWarnsThatJobsAreContainers() throws IOException {
        assertThat(crontab("@daily true").err).contains("pass --host");
        assertThat(crontab("@daily true", "--image", "a").err).doesNotContain("--host");
        assertThat(crontab("@daily true", "--image", "a", "--host").code).isEqualTo(2);
    }

    @Test
    void importAndValidateNameAReplacedPodLabel() throws IOException {
        String job = """
                kind: CronJob
                metadata: {name: report}
                spec: {schedule: '@daily', timeZone: UTC, jobTemplate: {spec: {template: {metadata: {namespace: shop, labels: {app: %s}},
                  spec: {restartPolicy: Never, containers: [{name: main, image: report}]}}}}}
                """;
        Result imported = run("import", write("job.yaml", job.formatted("billing")));
        assertThat(List.of(imported, run("validate", write("result.yaml", imported.out)))).allSatisfy(
                result -> assertThat(result.err).contains("`app: billing` is replaced by `app: report`",
                        "NetworkPolicy"));
        assertValid(run("import", write("job.yaml", job.formatted("report"))));
    }

    private void assertValid(Result imported) throws IOException {
        Result checked = run("validate", write("result.yaml", imported.out));
        assertThat(checked.err).isEmpty();
        assertThat(checked.out).contains("runs next on");
    }

    /** The lines that a job's script has printed when it ends, and its exit code, joined by slashes. */
    private String execute(JsonNode job, String scheduledTime) throws IOException, InterruptedException {
        Script script = new Script(job.at("/script/commands").valueStream().map(JsonNode::asText).toList(),
                job.at("/script/shell").asText(), Optional.empty());
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(script.command().stream(), script.args().stream()).toList())
                .redirectErrorStream(true).redirectOutput(output.toFile());
        job.path("env").forEachEntry((name, value) -> builder.environment().put(name, value.asText()));
        builder.environment().put("HIGHLANDER_SCHEDULED_TIME", scheduledTime);
        int code = ChildProcesses.start(builder).waitFor();
        return Files.readString(output).replace('\n', '/') + code;
    }

    private Result crontab(String text, String... options) throws IOException {
        return run(Stream.concat(
                Stream.of("import", write("tab", text), "--user", "backup", "--accounts", folder.toString(),
                        "--time-zone", "Europe/Berlin"),
                Stream.of(options)).toArray(String[]::new));
    }

    private String write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), text).toString();
    }

    static Result run(String... arguments) {
        PrintStream original = System.out;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        try {
            int code = Main.commandLine().setErr(new PrintWriter(err, true)).execute(arguments);
            return new Result(code, out.toString(StandardCharsets.UTF_8), err.toString());
        } finally {
            System.setOut(original);
        }
    }
}
