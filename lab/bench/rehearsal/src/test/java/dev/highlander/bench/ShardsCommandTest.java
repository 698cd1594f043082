package dev.highlander.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
class ShardsCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return new CommandLine(new ShardsCommand()).setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(arguments);
    }

    @Test
    @Timeout(180)
    void measuresAndReportsEveryFigure(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("result.json");
        assertThat(run("--workers", "5", "--keys", "100", "--out", file.toString())).as(err.toString()).isZero();
        JsonNode result = new JsonMapper().readTree(file.toFile());
        assertThat(result.path("figures")).extracting(figure -> figure.path("id").asText()).containsExactly("look-up",
                "health", "decision", "balance", "operations", "operation-cpu", "manager-heap", "resources",
                "resource-cpu", "migration", "pause", "longest-pause", "crash", "slow-task-pause", "scaling");
        assertThat(result.path("placements")).hasSize(4);
        assertThat(out.toString()).contains("shard operations", "consistent-hash", "round-robin");
    }

    @Test
    void rejectsWorkersAndKeysOutOfRange() {
        assertThat(run("--workers", "1")).isEqualTo(2);
        assertThat(run("--keys", "5")).isEqualTo(2);
        assertThat(err.toString()).contains("--workers 1: expected 2 to 1000", "--keys 5: expected 100 to 200000");
    }
}
