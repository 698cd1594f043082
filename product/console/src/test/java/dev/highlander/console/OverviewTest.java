package dev.highlander.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.console.internal.StatusDocuments;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.util.Fields;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverviewTest {
    private final ScenarioSource source = new ScenarioSource(SampleSource.NOW);
    private final Overview overview = new Overview(source, InstantSource.fixed(SampleSource.NOW));

    @ParameterizedTest
    @CsvSource({"state,legacy-importer", "-state,nightly-backfill", "name,nightly-backfill", "-name,now-and-then",
        "kind,daily-report", "-restarts,legacy-importer", "-changed,now-and-then"})
    void workloadsAreSortedByAColumnAndThenByName(String sort, String first) throws IOException {
        assertThat(get("sort", sort).at("/data/workloads/rows/0/name").asText()).isEqualTo(first);
    }

    @Test
    void pagingListsEachWorkloadOnceAndClampsToTheLastPage() throws IOException {
        source.addWorkers(120);
        List<String> names = new ArrayList<>();
        for (String page : List.of("1", "2", "999")) {
            names.addAll(get("page", page).at("/data/workloads/rows").findValuesAsText("name"));
        }
        assertThat(names).hasSize(128).doesNotHaveDuplicates();
        assertThat(get("page", "999").at("/data/workloads/page").asInt()).isEqualTo(3);
    }

    @Test
    void theStatusNamesAFailoverForAnHour() {
        assertThat(Json.tree(new StatusDocuments(source, InstantSource.fixed(SampleSource.NOW)).status())
                .at("/failedOverWorkloads/0/details/lastFailoverOutage").asText()).isEqualTo("24 s");
        assertThat(new StatusDocuments(source, InstantSource.fixed(SampleSource.NOW.plusSeconds(3600))).status())
                .doesNotContainKey("failedOverWorkloads");
    }

    @Test
    void theResponseStaysSmallWithFiveThousandWorkloads() {
        source.addWorkers(5000);
        assertThat(overview.respond(new Fields()).body().length).isLessThan(20_000);
    }

    @Test
    void theFilterAppliesToWorkloadsPodsAndEventsButNotToTheCounts() throws IOException {
        JsonNode data = get("filter", " Billing/LEG ").get("data");
        assertThat(data.findValuesAsText("name")).containsExactly("legacy-importer", "legacy-importer-pod");
        assertThat(data.get("events").findValuesAsText("reason")).containsExactly("RestartLimitReached");
        assertThat(data.at("/counts/workloads").asInt()).isEqualTo(8);
    }

    @ParameterizedTest
    @CsvSource({"health,failed,legacy-importer admin-api", "health,unhealthy,legacy-importer admin-api now-and-then",
        "kind,service,admin-api order-confirmation-mailer", "kind,injected,order-confirmation-mailer",
        "namespace,billing,legacy-importer id-generator", "guard,guarded,id-generator order-confirmation-mailer",
        "guard,no-standby,order-confirmation-mailer", "guard,failed-over,id-generator"})
    void workloadsAreFiltered(String name, String value, String expected) throws IOException {
        source.addInjected();
        assertThat(get(name, value).at("/data/workloads/rows").findValuesAsText("name"))
                .containsExactly(expected.split(" ", -1));
    }

    @Test
    void theFilterMatchesANamespaceOnlyWithASlash() throws IOException {
        assertThat(get("filter", "billing").at("/data/workloads/matches").asInt()).isZero();
        assertThat(get("filter", "billing/").at("/data/workloads/matches").asInt()).isEqualTo(2);
    }

    @Test
    void aFailoverCountsForAnHourAndAPlannedHandOverDoesNot() throws IOException {
        source.addInjected();
        JsonNode data = get("guard", "guarded").get("data");
        assertThat(data.findValuesAsText("recent")).containsExactly("failover", "hand-over");
        assertThat(data.get("counts").toString()).contains("\"failedOver\":1", "\"guarded\":2", "\"failed\":2");

        Overview later = new Overview(source, InstantSource.fixed(SampleSource.NOW.plusSeconds(3000)));
        assertThat(new ObjectMapper().readTree(later.respond(new Fields()).body()).findValuesAsText("recent"))
                .containsExactly("hand-over");
    }

    @ParameterizedTest
    @CsvSource({"health,ill,'failed, healthy, suspended, unhealthy'", "kind,job,'cronjob, injected'",
        "guard,yes,no-standby",
        "sort,size,'changed, kind, name'", "podSort,-,'age, name'", "page,0,a page number",
        "podPage,99999999999,a page number"})
    void aBadParameterIsNamedWithWhatIsExpected(String name, String value, String expected) throws IOException {
        assertThat(get(name, value).get("error").asText()).startsWith(name + ":").contains(value, expected);
    }

    private JsonNode get(String name, String value) throws IOException {
        Fields query = new Fields();
        query.put(name, value);
        return new ObjectMapper().readTree(overview.respond(query).body());
    }
}
