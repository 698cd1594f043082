package dev.highlander.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.console.internal.ControllerWorkloads;
import dev.highlander.console.internal.LocalRoutes;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** At 12:00, backup-1 has run at 09:46, backup-2 from 10:53:20 to 10:54, and backup-3 has no times. */
class RunSearchTest {
    private final ScenarioSource source = new ScenarioSource(Instant.parse("2027-03-01T12:00:00Z"));

    @ParameterizedTest
    @CsvSource(textBlock = """
            filter,    BACK,                 3, backup-3 backup-2 backup-1
            name,      default/backup,       3, backup-3 backup-2 backup-1
            namespace, billing,              0, ''
            since,     2027-03-01T10:53:30Z, 2, backup-3 backup-2
            until,     2027-03-01T10:53:30Z, 2, backup-2 backup-1
            result,    Failed,               2, backup-3 backup-2
            result,    'timedout,succeeded', 2, backup-3 backup-1
            limit,     1,                    3, backup-3
            """)
    void aParameterSelectsRunsNewestFirst(String name, String value, int matches, String runs) throws IOException {
        JsonNode found = search(name, value).path("data");

        assertThat(String.join(" ", found.path("runs").findValuesAsText("name"))).isEqualTo(runs);
        assertThat(found.path("matches").asInt()).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"since", "until", "result", "limit", "name"})
    void anInvalidParameterIsNamed(String name) throws IOException {
        assertThat(search(name, "last night").path("error").asText()).startsWith(name + ": expected");
    }

    private JsonNode search(String name, String value) throws IOException {
        source.addBackup("TimedOut");
        LocalRoutes routes = new LocalRoutes(new ControllerWorkloads(source), source,
                InstantSource.fixed(SampleSource.NOW), "");
        return new JsonMapper().readTree(routes.respond(false, "/api/runs", Map.of(name, value)).body());
    }
}
