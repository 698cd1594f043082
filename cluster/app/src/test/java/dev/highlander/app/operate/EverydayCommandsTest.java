package dev.highlander.app.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.app.Main;
import dev.highlander.pki.ClientContext;
import dev.highlander.pki.ClusterPki;
import dev.highlander.server.up.RunningWorld;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The everyday CLI commands against {@code highlander up}, with an authenticating console. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class EverydayCommandsTest {
    private static final String OPERATES = "operates-0123456789abcdef";
    private static final String READS = "reads-0123456789abcdef";
    private static final String CONFIGURATION = """
            cluster: {name: test}
            storageType: memory
            console: {tlsDir: FOLDER/tls, clientCA: FOLDER/pki/ca.crt, readTokenFile: FOLDER/read, operateTokenFile: FOLDER/operate}
            workloads:
              processes:
                # The shell reports "Terminated" on stderr when a restart ends its sleep.
                - {name: beat, image: busybox, script: {commands: ['while true; do echo beat; sleep 0.2; done 2>/dev/null']}}
                - {name: mute, image: busybox, script: {commands: ['exec sleep 7103']}, terminationGracePeriod: 1s}
              cronJobs:
                - {name: report, image: busybox, schedule: '0 0 1 1 *', script: {commands: ['echo reported']},
                   env: {A: hunter1}, annotations: {note: "\\e[2J\\x9b"},
                   template: {spec: {containers: [{name: main, env: [{name: B, value: hunter2}]}]}}}
            """;

    private Path folder;
    private ClusterPki pki;
    private RunningWorld world;

    /** A command's exit code and output. */
    private record CommandResult(int code, String out, String err) {}

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        pki = ClusterPki.open(folder.resolve("pki"), List.of(), InstantSource.system());
        pki.peer(folder.resolve("tls"), "console", List.of("127.0.0.1"));
        Files.writeString(folder.resolve("read"), READS);
        Files.writeString(folder.resolve("operate"), OPERATES);
        world = RunningWorld.start(folder, CONFIGURATION.replace("FOLDER", folder.toString()));
        await().until(() -> isHealthy("beat") && isHealthy("mute"));
    }

    private boolean isHealthy(String workload) throws Exception {
        return json(run("workloads", workload, "-o", "json")).path("healthy").asBoolean();
    }

    @AfterAll
    void stop() {
        world.close();
    }

    private CommandResult run(String... arguments) {
        return as(List.of("--token-file", folder.resolve("operate").toString()), arguments);
    }

    /** Runs a command with the given credential flags. */
    private CommandResult as(List<String> who, String... arguments) {
        List<String> line = new ArrayList<>(Arrays.asList(arguments));
        line.addAll(who);
        line.addAll(List.of("--url", world.console().toString(), "--ca-file",
                folder.resolve("pki/ca.crt").toString()));
        return command(line.toArray(String[]::new));
    }

    private static CommandResult command(String... line) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(line);
        return new CommandResult(code, out.toString(), err.toString());
    }

    private static JsonNode json(CommandResult said) throws Exception {
        return new ObjectMapper().readTree(said.out);
    }

    @Test
    void listsWorkloadsInEveryOutputFormat() throws Exception {
        CommandResult table = run("workloads");
        assertThat(table.code).isZero();
        assertThat(table.out.lines().findFirst().orElse(""))
                .matches(
                        "NAMESPACE +NAME +KIND +PHASE +HEALTHY +RESTARTS +CHANGED +NODE LOSS +SCHEDULE +NEXT RUN +CAUSE");
        assertThat(table.out).containsPattern("default +beat +process +Running +yes +0 +\\d+s");
        assertThat(run("workloads", "-o", "name").out.lines()).containsExactly("default/beat", "default/mute",
                "default/report");
        assertThat(json(run("workloads", "beat", "-o", "json")).path("phase").asText()).isEqualTo("Running");
        assertThat(run("workloads", "beat", "-o", "yaml").out).contains("phase: \"Running\"");
        assertThat(run("workloads", "wlp/beat", "-o", "name").out.lines()).containsExactly("default/beat");
        assertThat(run("describe", "wlp/beat").out).containsPattern("Name: +beat");
        assertThat(run("describe", "deployment/beat").code).isEqualTo(2);
        assertThat(run("workloads", "-o", "wide").out).contains("WRITTEN IN", "config.yaml:");
        assertThat(run("pods").out).containsPattern("default +beat-pod +Running +\\S+ +\\d+s");
    }

    @Test
    void leaderStatusAndHistoryNameTheLeader() throws Exception {
        assertThat(run("leader")).isEqualTo(new CommandResult(0, "tester\n", ""));
        CommandResult status = run("status");
        assertThat(status.code).as(status.toString()).isZero();
        assertThat(status.out).contains("tester of tenant default", "(this one), epoch", "memory, reachable",
                "Normal, ready");
        assertThat(json(run("status", "-o", "json")).path("isLeader").asBoolean()).isTrue();
        assertThat(run("history").out).containsPattern("WHEN +LEADER +EPOCH").contains("tester");
    }

    @Test
    void aSuspendedWorkloadsPodGoesAndComesBackWhenItIsResumed() throws Exception {
        StringWriter seen = new StringWriter();
        Thread watcher = aside(seen, "workloads", "mute", "--watch");
        await().until(() -> seen.toString().contains("Running"));
        assertThat(run("suspend", "mute").out).isEqualTo("process default/mute is suspended: its program stops\n");
        await().until(() -> json(run("workloads", "mute", "-o", "json")).path("phase")
                .asText().equals("Suspended"));
        assertThat(run("pods").out).doesNotContain("mute-pod");
        CommandResult refused = run("restart", "mute");
        assertThat(refused.code).isEqualTo(1);
        assertThat(refused.err).isEqualTo("highlander: process default/mute is suspended; start it with "
                + "`highlander resume mute`\n");
        await().until(() -> seen.toString().contains("Suspended"));
        assertThat(run("resume", "default/mute").out).isEqualTo("process default/mute is resumed\n");
        await().until(() -> seen.toString().matches("(?s).*Suspended.*Running.*"));
        watcher.interrupt();
        watcher.join();
        assertThat(seen.toString().lines().findFirst().orElse("")).startsWith("NAMESPACE");
    }

    /** Runs a command in the background until its thread is interrupted. */
    private Thread aside(StringWriter out, String... arguments) {
        List<String> line = new ArrayList<>(Arrays.asList(arguments));
        line.addAll(List.of("--url", world.console().toString(), "--ca-file", folder.resolve("pki/ca.crt").toString(),
                "--token-file", folder.resolve("read").toString()));
        return Thread.ofVirtual().start(() -> Main.commandLine().setOut(new PrintWriter(out))
                .setErr(new PrintWriter(new StringWriter())).execute(line.toArray(String[]::new)));
    }

    @Test
    void aLogIsFollowedIntoTheNextPod() throws Exception {
        assertThat(run("logs", "beat", "--tail", "1").out).isEqualTo("beat\n");
        StringWriter out = new StringWriter();
        Thread follower = aside(out, "logs", "-f", "--tail", "1", "beat");
        await().until(() -> out.toString().lines().count() > 2);
        String old = uid();
        assertThat(run("restart", "beat").out)
                .isEqualTo("process default/beat is restarting: its program starts again once it has stopped\n");
        await().until(() -> !uid().isEmpty() && !uid().equals(old));
        long before = out.toString().lines().count();
        await().until(() -> out.toString().lines().count() > before + 2);
        follower.interrupt();
        follower.join();
        assertThat(out.toString().lines()).containsOnly("beat");
    }

    private String uid() {
        var pod = world.kubectl().pods().inNamespace("default").withName("beat-pod").get();
        return pod == null ? "" : pod.getMetadata().getUid();
    }

    @Test
    void runStartsCronJobManually() {
        CommandResult said = run("run", "report");
        assertThat(said.out).matches("cronjob default/report runs now, as job report-\\w+\n");
        await().until(() -> run("logs", "report").out.equals("reported\n"));
        assertThat(run("run", "beat").err).contains("is not a cron job");
        await().untilAsserted(() -> assertThat(run("describe", "report").out)
                .containsPattern("report-\\w+ +Succeeded +1 +manual")
                .containsPattern("Next run: +\\d{4}-01-01 00:00:00")
                .containsPattern("test +- +Completed").contains("(gap)"));

        assertThat(run("run", "report", "--from", "2020-06-01T00:00:00Z", "--to", "2021-06-01T00:00:00+02:00").out)
                .isEqualTo("cronjob default/report: queued 1 of 1 scheduled times\n");
        assertThat(run("run", "report", "--for", "2020-06-01T00:00:00Z").err).contains("has no scheduled time at");
        assertThat(run("run", "report", "--for", "yesterday").err).contains("--for is `yesterday`; expected a time");
        assertThat(run("run", "report", "--from", "2020-06-01T00:00:00Z").err).contains("both --from TIME and --to");
    }

    @Test
    void aDescriptionShowsTheSpecWithoutEnvironmentValuesOrControlCharacters() {
        for (String form : List.of("table", "json", "yaml")) {
            assertThat(run("describe", "report", "-o", form).out).contains("echo reported", "<hidden>", "[2J")
                    .doesNotContain("hunter").doesNotContainPattern("[\\p{Cc}&&[^\\n]]");
        }
        assertThat(run("describe", "beet").err).contains("did you mean beat?");
    }

    @Test
    void theEventsOfAWorkloadAreItsOwnAndItsPods() {
        await().untilAsserted(() -> {
            assertThat(run("events", "beat").out).containsPattern("Normal +Started +Pod default/beat-pod")
                    .doesNotContain("mute");
            assertThat(run("events").out).contains("beat-pod", "mute-pod");
        });
    }

    /** Pods share the machine's network here, so a port-forward to the stand-in for a controller's pod reaches the real console. */
    @Test
    void aControllerInAClusterIsReachedByTheKubeconfigAlone() throws Exception {
        String kubeconfig = world.kubeconfig().toString();
        assertThat(command("leader", "--kubeconfig", kubeconfig).err).contains("no controller pod in the cluster");
        world.kubectl().secrets().inNamespace("default")
                .resource(new SecretBuilder().withNewMetadata().withName("console").endMetadata()
                        .addToStringData("operate", OPERATES)
                        .addToStringData("ca.crt", Files.readString(folder.resolve("pki/ca.crt"))).build())
                .create();
        var pod = world.kubectl().pods().inNamespace("default")
                .resource(world.kubectl().getKubernetesSerialization().unmarshal("""
                        metadata: {name: tester, labels: {highlander.plexobject.io/controls: default}}
                        spec:
                          terminationGracePeriodSeconds: 1
                          volumes: [{name: console, secret: {secretName: console}}]
                          containers:
                            - name: controller
                              image: busybox
                              command: [sleep, '7104']
                              ports: [{name: console, containerPort: %s}]
                              volumeMounts: [{name: console, mountPath: /etc/console}]
                              env:
                                - {name: HIGHLANDER_CONSOLE_OPERATE_TOKEN_FILE, value: /etc/console/operate}
                                - {name: HIGHLANDER_CONSOLE_TLS_DIR, value: /etc/console}
                        """.formatted(world.console().getPort()), Pod.class));
        pod.create();
        pod.waitUntilReady(60, TimeUnit.SECONDS);

        String context = world.kubectl().getConfiguration().getCurrentContext().getName();
        assertThat(command("resume", "beat", "--kubeconfig", kubeconfig, "--context", context).out)
                .contains("was not suspended");
        assertThat(command("resume", "beat", "--kubeconfig", kubeconfig, "--token-file",
                folder.resolve("read").toString()).err).contains("this needs the role operate");
        ClusterPki.open(folder.resolve("other"), List.of(), InstantSource.system());
        assertThat(command("leader", "--kubeconfig", kubeconfig, "--ca-file",
                folder.resolve("other/ca.crt").toString()).err).contains("pod default/tester is not trusted");
        assertThat(command("leader", "--kubeconfig", kubeconfig, "--tenant", "blue").err)
                .contains("try --controller-namespace default --tenant default");
        assertThat(command("leader", "--kubeconfig", kubeconfig, "--context", "blue").err)
                .contains("has no context `blue`");
        assertThat(command("leader", "--kubeconfig", kubeconfig, "--port", "1").err).contains("use one or the other");
    }

    @Test
    void mistakesGetOneLineWithRemedy() {
        assertThat(run("suspend", "beet")).isEqualTo(
                new CommandResult(2, "", "highlander: no workload is called beet; did you mean beat?\n"));
        assertThat(run("logs", "zzzzzzz").err).contains("there are beat, mute, report");
        StringWriter err = new StringWriter();
        assertThat(Main.commandLine().setErr(new PrintWriter(err)).execute("status", "--port", "1")).isEqualTo(2);
        assertThat(err.toString()).isEqualTo("highlander: no controller has its console at http://127.0.0.1:1/; "
                + "start one with \"highlander up\", give its address with --port or --url, or its cluster with --kubeconfig or --context\n");
    }

    @Test
    void grantsRoleOfTokenOrClientCertificate() throws Exception {
        CommandResult stranger = as(List.of(), "workloads");
        assertThat(stranger.code).isEqualTo(2);
        assertThat(stranger.err).contains("this console requires a token", "--token-file FILE, or in HIGHLANDER_TOKEN");
        pki.client("jane", "jane", List.of("highlander:read"));
        pki.client("joe", "joe", List.of("highlander:operate"));
        pki.client("jim", "jim", List.of("others"));
        for (List<String> reader : List.of(List.of("--token-file", folder.resolve("read").toString()),
                certificate("jane"))) {
            assertThat(as(reader, "leader")).isEqualTo(new CommandResult(0, "tester\n", ""));
            assertThat(as(reader, "resume", "beat")).isEqualTo(
                    new CommandResult(2, "", "highlander: this needs the role operate; yours is read\n"));
        }
        assertThat(as(certificate("joe"), "resume", "beat").out).contains("was not suspended");
        assertThat(as(certificate("joe"), "suspend", "report").code).isZero();
        await().untilAsserted(() -> assertThat(run("describe", "report").out).containsPattern("Suspended: +by joe"));
        assertThat(run("resume", "report", "--wait").code).isZero();
        assertThat(as(certificate("jim"), "leader").err).contains("requires a token");
    }

    @Test
    void inTheControllersOwnPodNothingNeedBeSaid() throws Exception {
        ConsoleTarget.Resolved own = new ConsoleTarget().resolve(Map.of("HIGHLANDER_PORT",
                Integer.toString(world.console().getPort()), "HIGHLANDER_CONSOLE_TLS_DIR",
                folder.resolve("tls").toString(), "HIGHLANDER_CONSOLE_OPERATE_TOKEN_FILE",
                folder.resolve("operate").toString()));
        try (ConsoleClient console = new ConsoleClient(own)) {
            assertThat(console.get("api/session", Map.of()).path("role").asText()).isEqualTo("operate");
        }
    }

    private List<String> certificate(String name) {
        return List.of("--client-certificate", folder.resolve("pki").resolve(name + ".crt").toString(),
                "--client-key", folder.resolve("pki").resolve(name + ".key").toString());
    }

    @Test
    void aRenewedCertificateIsShownWithoutAStartAndADamagedOneIsNot() throws Exception {
        String old = served();
        renew();
        String renewed = served();
        assertThat(renewed).isNotEqualTo(old);
        assertThat(run("leader").code).isZero();
        Files.writeString(folder.resolve("tls/tls.crt"), "damaged");
        assertThat(served()).isEqualTo(renewed);
        renew();
        assertThat(served()).isNotEqualTo(renewed);
    }

    private void renew() throws Exception {
        Files.delete(folder.resolve("tls/tls.key"));
        Files.delete(folder.resolve("tls/tls.crt"));
        pki.peer(folder.resolve("tls"), "console", List.of("127.0.0.1"));
    }

    /** The serial number of the console's certificate. */
    private String served() throws Exception {
        SSLContext context = ClientContext.of(pki.authority().certificate(), null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1",
                world.console().getPort())) {
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber().toString();
        }
    }

    @Test
    void theScriptsOfTheGoControllerMakeAndRemoveACronJob() throws Exception {
        CommandResult made = script("create-cronjob-crd.sh", "--name=tidy", "--schedule=*/5 * * * *",
                "--command=echo \"it's\" \\$HOME `id` # all of it");
        assertThat(made.out).contains("workloadcronjob.highlander.plexobject.io/tidy created");
        await().until(() -> run("workloads", "tidy").code == 0 && isHealthy("tidy"));
        JsonNode spec = new ObjectMapper().valueToTree(world.kubectl()
                .genericKubernetesResources("highlander.plexobject.io/v1", "WorkloadCronJob").inNamespace("default")
                .withName("tidy").get().get("spec"));
        assertThat(spec.at("/script/commands/0").asText()).isEqualTo("echo \"it's\" \\$HOME `id` # all of it");
        assertThat(spec.at("/resources/memoryLimit").asText()).isEqualTo("64Mi");
        assertThat(script("create-cronjob-crd.sh", "--name=tidy", "--schedule=often").code).isEqualTo(1);
        assertThat(script("delete-workload-crd.sh", "--name=tidy", "--kind=WorkloadCronJob").out)
                .contains("\"tidy\" deleted");
        assertThat(script("delete-workload-crd.sh", "--name=tidy", "--kind=WorkloadCronJob").code).isEqualTo(1);
        assertThat(script("delete-workload-crd.sh", "--name=tidy", "--kind=CronJob").code).isEqualTo(2);
    }

    private CommandResult script(String name, String... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of("/bin/sh", Path.of("../../scripts", name).toString()));
        line.addAll(Arrays.asList(arguments));
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().put("KUBECONFIG", world.kubeconfig().toString());
        builder.environment().put("KUBECTL", Tools.require("kubectl").toString());
        ProcessResult process = ProcessResult.of(builder);
        return new CommandResult(process.exitCode(), process.output(), "");
    }
}
