package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.cli.Version;
import dev.highlander.testsupport.ProcessResult;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the command line's output and exit codes. */
class CommandsTest {
    /** Building all commands takes far longer than printing a help, which changes nothing. */
    private static final CommandLine FOR_HELP = Main.commandLine();

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(arguments);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "up --help", "demo --help", "bench --help", "bench simulate --help",
        "bench faults --help",
        "bench election --help", "bench raft --help", "bench api --help",
        "validate --help", "doctor --help", "completion --help", "controller --help",
        "step-down --help",
        "status --help", "workloads --help", "pods --help", "leader --help", "history --help", "suspend --help",
        "resume --help", "restart --help", "run --help", "logs --help",
        "epoch --help", "epoch show --help", "epoch advance --help", "raft --help", "raft status --help",
        "raft members --help", "raft add --help", "raft remove --help", "raft transfer --help", "raft snapshot --help",
        "raft recover --help", "raft certificates --help", "apiserver --help", "scheduler --help",
        "store --help", "store check --help", "store repair --help", "store backup --help", "store restore --help",
        "store migrate --help",
        "controller-manager --help", "node --help", "kubeconfig --help", "bench store --help", "bench cluster --help",
        "bench shards --help", "shards --help", "shards get --help", "shards explain --help", "shards plan --help",
        "shards drain --help", "shards undrain --help", "shards rebalance --help", "shards manager --help",
        "shards worker --help"})
    void everyHelpHasExamples(String line) {
        FOR_HELP.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));

        assertThat(FOR_HELP.execute(line.split(" "))).isZero();
        assertThat(out.toString()).containsPattern("Usage: +highlander").contains("Examples:", "highlander ");
        CommandLine.ParseResult asked = FOR_HELP.getParseResult();
        while (asked.hasSubcommand()) {
            asked = asked.subcommand();
        }
        assertThat(out.toString().lines()).as("an example stays in its line")
                .contains(asked.commandSpec().usageMessage().footer());
        assertThat(err.toString()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "up --prot 9090           | highlander up: unknown option --prot (did you mean --port?);",
        "up --data_dir=/x         | highlander up: unknown option --data_dir (did you mean --data-dir?);",
        "up --unheard-of          | highlander up: unknown option --unheard-of;",
        "bench simulate --sedes 1 | highlander bench simulate: unknown option --sedes (did you mean --seeds?);",
        "validat x.yaml           | highlander: unknown command validat (did you mean validate?);",
        "bench shards --wrkers 1  | highlander bench shards: unknown option --wrkers (did you mean --workers?);",
        "history backup           | highlander history: this command lists changes of leadership; for a job's history, use \"highlander runs backup\";",
        "status report            | highlander status: this command shows the controller's state; for a workload's, use \"highlander describe report\";",
        "start worker             | highlander: unknown command start (\"resume\" starts a suspended workload,",
        "list                     | highlander: unknown command list (\"workloads\" lists the workloads,",
        "up surplus               | highlander up: unknown argument surplus;",
        "up --api-port many       | highlander up: Invalid value for option '--api-port'",
        "validate                 | highlander validate: Missing required parameter: 'FILE'"})
    void usageErrorIsOneLineWithSuggestion(String line, String said) {
        assertThat(run(line.split(" +"))).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString().lines()).singleElement().asString().startsWith(said).contains("--help");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "bench simulate --store mysql         | --store mysql: expected one of memory, redis, postgres, kubernetes, sessions, raft, all",
        "bench simulate --seeds 0             | --seeds 0 --threads",
        "bench simulate --seeds 5 --threads 0 | --seeds 5 --threads 0: expected 1 or more of each"})
    void aSimulationThatCannotBeRunIsRefusedInOneLine(String line, String said) {
        assertThat(run(line.split(" +"))).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString().lines()).singleElement().asString().contains(said);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aSimulationOverAllStoresHasAColumnForEach() {
        assertThat(run("bench", "simulate", "--store", "all", "--seeds", "50")).isZero();
        assertThat(out.toString().lines().findFirst()).get().asString()
                .containsSubsequence("memory", "redis", "postgres", "kubernetes", "raft");
        assertThat(out.toString()).containsPattern("schedules +50 +50 +50 +50 +50\\s")
                .containsPattern("violating +0 +0 +0 +0 +0\\s")
                .contains("faults injected", "what happened");
    }

    @Test
    void aSimulationOverOneStoreReplaysItsSeed() {
        assertThat(run("bench", "simulate", "--store", "redis", "--seed", "7")).isZero();
        assertThat(out.toString()).contains("gained lease-0", "Acquire");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--version", "up --version", "bench api --version"})
    void everyCommandKnowsTheVersion(String line) {
        assertThat(run(line.split(" "))).isZero();
        assertThat(out.toString()).startsWith("highlander " + Version.text() + " on Java ");
    }

    @Test
    void validateNamesTheWorkloadsButNoUnusedStore(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("config.yaml"),
                "workloads: {processes: [{name: worker, command: [sleep, '900']}]}\n");
        assertThat(run("validate", file.toString())).isZero();
        assertThat(out.toString().lines()).containsExactly(file + " can be used: process default/worker");
    }

    @Test
    void validateSpeaksOfTheServerForAHostProgram(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("config.yaml"), """
                workloads:
                  cronJobs:
                    - {name: plain, schedule: '@daily', command: [date]}
                    - {name: packed, schedule: '@daily', command: [date], image: busybox}
                """);
        assertThat(run("validate", file.toString())).isZero();
        assertThat(out.toString()).containsPattern("default/plain runs next on .* the server's time zone")
                .containsPattern("default/packed runs next on .* the controller's time zone");
    }

    @Test
    void flagsWinOverTheFileAndAreCheckedLikeIt(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("config.yaml"), "storageType: memory\ntenant: red\n");
        assertThat(run("validate", file.toString(), "--tenant", "blue")).isZero();
        assertThat(out.toString()).contains("tenant=blue");
        assertThat(run("validate", file.toString(), "--port", "70000")).isEqualTo(2);
        assertThat(err.toString()).contains("--port").contains("70000").contains("expected a port from 0 to 65535");
    }

    @Test
    void theProductKnowsEveryCommandThatItMayLack() {
        assertThat(ServiceLoader.load(CommandGroup.class).stream().flatMap(group -> group.get().commands().stream())
                .map(command -> command.getAnnotation(CommandLine.Command.class).name()))
                .containsExactlyInAnyOrderElementsOf(AbsentCommands.names());
        assertThat(Main.commandLine().getSubcommands().keySet()).startsWith("up", "controller").endsWith("help");
    }

    @Test
    void optionsWithoutACommandAreTheControllers() {
        assertThat(HighlanderCommand.withDefaultCommand("--config", "f")).containsExactly("controller", "--config",
                "f");
        assertThat(HighlanderCommand.withDefaultCommand("--help")).containsExactly("--help");
        assertThat(HighlanderCommand.withDefaultCommand("up", "--config", "f")).containsExactly("up", "--config", "f");
        assertThat(HighlanderCommand.withDefaultCommand()).isEmpty();
    }

    @Test
    void validateChecksCustomResources(@TempDir Path folder) throws Exception {
        Path example = Path.of("../../examples/process.yaml");
        assertThat(run("validate", example.toString())).isZero();
        assertThat(out.toString()).contains("can be used: WorkloadProcess ticker");
        Path typo = Files.writeString(folder.resolve("p.yaml"),
                Files.readString(example).replace("script:", "scrpit:"));
        assertThat(run("validate", typo.toString())).isEqualTo(2);
        assertThat(err.toString()).contains("spec.scrpit: unknown field");
    }

    @ParameterizedTest
    @ValueSource(strings = {"workloads: {processes: [{name: a, command: [echo, $$]}]}",
        "{apiVersion: highlander.plexobject.io/v1, kind: WorkloadProcess, metadata: {name: a}, spec: {command: [echo, $$]}}"})
    void validateRejectsWhatAStartWouldRefuse(String text, @TempDir Path folder) throws Exception {
        assertThat(run("validate", Files.writeString(folder.resolve("a.yaml"), text).toString())).isEqualTo(2);
        assertThat(err.toString()).contains("command[1]: found `$$`", "a correction can run it again");
    }

    @Test
    void bashCompletesCommandsAndOptions(@TempDir Path folder) throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "bash is not installed");
        assertThat(run("completion")).isZero();
        Path script = Files.writeString(folder.resolve("completion"), out.toString());
        String ask = "source %s && complete -p highlander && ".formatted(script)
                + "for line in 'val' 'up --da' 'bench sim'; do COMP_WORDS=(highlander $line); "
                + "COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); COMPREPLY=(); _complete_highlander; echo \"[${COMPREPLY[@]}]\"; done";
        String answer = ProcessResult.of("/bin/bash", "-c", ask).output();
        assertThat(answer).contains("[validate]").contains("--data-dir").contains("[simulate]")
                .contains("_complete_highlander");
    }
}
