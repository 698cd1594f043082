package dev.highlander.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("long")
class StoreCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return new CommandLine(new StoreCommand()).setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(arguments);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--clients 0 | --clients 0: expected 1 to 10000",
        "--seconds 0 | --seconds 0: expected 1 to 600", "--value-bytes 0 | --value-bytes 0: expected 1 to",
        "--peers /nowhere | --peers /nowhere: expected a directory",
        "--kubeconfig x | this benchmark does not use a cluster",
        "--out nowhere/x.json | directory that exists"})
    void invalidArgumentExitsWithTwo(String arguments, String told) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(told);
    }

    /** Runs the command on the journal, and on the other stores if their servers are installed. */
    @Test
    void measuresAvailableStoresAndListsMissingOnes(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("result.json");

        assertThat(run("--seconds", "1", "--clients", "2", "--out", file.toString())).as(err.toString()).isZero();

        assertThat(out.toString()).contains("create   journal", "watch    journal").doesNotContain("FAILED");
        JsonNode result = new ObjectMapper().readTree(file.toFile());
        assertThat(result.at("/rows/0/store").asText()).isEqualTo("journal");
        assertThat(result.at("/rows/0/perSecond").asDouble()).isPositive();
        assertThat(result.at("/rows").size() / 3 + result.at("/missing").size()).isEqualTo(4);
    }
}
