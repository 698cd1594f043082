package dev.highlander.app.operate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.controller.console.WorkloadDetails;
import dev.highlander.console.Json;
import dev.highlander.console.model.EventView;
import dev.highlander.console.model.WorkloadDetail;
import io.fabric8.kubernetes.api.model.EventBuilder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DescriptionTest {
    @Test
    void aFailoverIsNotBuriedUnderThePodsEventsEvenIfItIsRecordedOnAPod() {
        ObjectNode detail = JsonNodeFactory.instance.objectNode().put("namespace", "default").put("name", "p");
        detail.putObject("spec");
        detail.set("events",
                Json.tree(EventView.firstOfEach(
                        Stream.concat(IntStream.range(0, 300).mapToObj(i -> event("kubelet", "Pulled", 1000 - i)),
                                Stream.of(event("k8-highlander", "Failover", 1))).toList(),
                        200)));
        StringWriter out = new StringWriter();
        new Description(new PrintWriter(out, true), detail).print();

        assertThat(out.toString().lines().filter(line -> line.contains("Pulled"))).hasSize(15);
        assertThat(out.toString()).contains("and 185 older; see \"highlander events default/p\"");
        assertThat(out.toString().substring(out.toString().lastIndexOf("Events:"))).contains("Failover")
                .doesNotContain("Pulled");
    }

    @Test
    void theTimelineComesBeforeTheSpecAndThePodEvents() {
        ObjectNode detail = JsonNodeFactory.instance.objectNode();
        detail.putObject("spec");
        StringWriter out = new StringWriter();
        new Description(new PrintWriter(out, true), detail).print();

        assertThat(out.toString()).containsSubsequence("Timeline:", "Spec:", "Pod events:");
    }

    @Test
    void aHostProgramHasProcessesAndServers() {
        ObjectNode detail = JsonNodeFactory.instance.objectNode();
        detail.put("hostProgram", true).putObject("spec");
        detail.putArray("pods").addObject().put("node", "one");
        detail.putObject("timeline").putArray("entries").addObject().put("node", "one");
        detail.putObject("lastExit").put("exitCode", 3);
        detail.putObject(Description.EXPECTED_OUTAGE);
        StringWriter out = new StringWriter();
        new Description(new PrintWriter(out, true), detail).print();

        assertThat(out.toString()).contains("Processes:", "Process events:", "SERVER", "Server loss:")
                .doesNotContainIgnoringCase("pod").doesNotContainIgnoringCase("node");
    }

    @Test
    void theLogOfTheLastExitIsShownWithoutColourCodes() {
        ObjectNode detail = JsonNodeFactory.instance.objectNode();
        detail.putObject("spec");
        detail.putObject("lastExit").putArray("log").add("\033[31mdisk full\033[0m");
        StringWriter out = new StringWriter();
        new Description(new PrintWriter(out, true), detail).print();

        assertThat(out.toString().lines()).contains("  | disk full");
    }

    @Test
    void aPauseIsShownWithItsMessage() {
        ObjectNode detail = JsonNodeFactory.instance.objectNode();
        detail.putObject("spec");
        detail.putObject("details").put("paused", true).put("pauseMessage", "disk check");
        StringWriter out = new StringWriter();
        new Description(new PrintWriter(out, true), detail).print();

        assertThat(out.toString()).containsPattern("Paused: +disk check");
    }

    @Test
    void aBacklogIsShownWithEachFailedTime() {
        Instant failed = Instant.parse("2027-03-01T02:00:00Z");
        ObjectNode detail = JsonNodeFactory.instance.objectNode();
        detail.putObject("spec");
        detail.putObject("cron").set("backlog",
                Json.tree(new WorkloadDetail.Backlog("0 of 2 times succeeded, 1 failed, 1 waiting", 2, 1, 0, 0, 1, 0, 0,
                        Optional.of(failed.plusSeconds(60)),
                        List.of(new WorkloadDetail.FailedTime(failed, "report-b1", "BackoffLimitExceeded")))));
        StringWriter out = new StringWriter();
        new Description(new PrintWriter(out, true), detail).print();

        assertThat(out.toString()).contains("1 failed, 1 waiting; next 2027-03-01T02:01:00Z")
                .containsPattern("2027-03-01T02:00:00Z +report-b1 +BackoffLimitExceeded");
    }

    @Test
    void theLastFailoverBeginsWithTheTimeUntilReady() {
        ObjectNode detail = JsonNodeFactory.instance.objectNode().put("healthy", true);
        ObjectNode details = detail.putObject("details").put("lastFailoverTime", "2026-01-01T12:00:00.500000Z")
                .put("lastFailoverCause", "expired").put("lastFailoverGapMillis", 381_000);
        assertThat(Description.lastFailover(detail).orElseThrow()).startsWith("not measured (expired")
                .endsWith("gap of 6 min 21 s)");
        details.put("lastFailoverOutage", "6 min 30 s");
        assertThat(Description.lastFailover(detail).orElseThrow()).startsWith("6 min 30 s until ready again");
    }

    private static EventView event(String component, String reason, int second) {
        return WorkloadDetails.view(new EventBuilder().withReason(reason).withNewSource(component, "")
                .withNewInvolvedObject().withKind("Pod").withNamespace("default").withName("p-pod").endInvolvedObject()
                .build(), Instant.ofEpochSecond(second));
    }
}
