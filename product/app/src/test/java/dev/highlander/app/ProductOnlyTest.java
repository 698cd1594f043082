package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The command line without the commands of cluster and lab, which this module's class path lacks. */
class ProductOnlyTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String line) {
        return Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(line.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "up                      | highlander: the command up needs the embedded cluster",
        "up --help               | highlander: the command up needs the embedded cluster",
        "store backup --out file | highlander: the command store needs the embedded cluster",
        "bench api --quick       | highlander: the command bench needs the benchmarks"})
    void aCommandThatIsNotInstalledSaysWhereToGetIt(String line, String message) {
        assertThat(run(line)).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString().lines()).singleElement().asString().startsWith(message).contains("; use ");
    }

    @Test
    void theHelpOffersOnlyWhatIsInstalled() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString()).containsSubsequence("Run jobs and workers on servers:", "import", "validate", "runs",
                "Guard workloads on Kubernetes:",
                "inject", "Other commands:", "version").doesNotContain("Run the embedded Kubernetes");
        assertThat(out.toString()).contains("highlander controller --config", "doctor")
                .doesNotContain("highlander up", "bench", "apiserver");
    }
}
