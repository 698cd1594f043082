package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.Ages;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.Table;
import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Durations;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints a workload's detail in the style of {@code kubectl describe}. */
final class Description {
    /** The field of a detail that holds the estimate. */
    static final String EXPECTED_OUTAGE = "expectedOutage";
    private static final Pattern COLOURS = Pattern.compile("\\e\\[[0-9;]*m");

    private static final int LOG_LINES = 10;
    private static final int POD_EVENTS = 15;

    private final PrintWriter out;
    private final JsonNode detail;
    /** The users of a host program know processes and servers instead of pods and nodes. */
    private final boolean hostProgram;

    Description(PrintWriter out, JsonNode detail) {
        this.out = out;
        this.detail = detail;
        this.hostProgram = detail.path("hostProgram").asBoolean();
    }

    void print() {
        field("Name", text(detail, "name"));
        field("Namespace", text(detail, "namespace"));
        field("Kind", detail.at("/details/injected/kind").asText(text(detail, "type"))
                + (detail.path("guarded").asBoolean() ? ", guarded" : ""));
        field("Defined in", text(detail, "origin"));
        field("State", text(detail, "phase") + (detail.path("healthy").asBoolean() ? ", healthy" : ", not healthy")
                + (detail.hasNonNull("lastTransition") ? ", since " + time(detail, "lastTransition", "") : ""));
        JsonNode cause = detail.path("cause");
        field("Cause", reason(cause));
        if (detail.has("lastError") && !cause.path("message").asText().contains(text(detail, "lastError"))) {
            field("Last error", text(detail, "lastError"));
        }
        if (detail.path("details").has("suspendedBy")) {
            field("Suspended", "by " + detail.at("/details/suspendedBy").asText());
        }
        if (detail.at("/details/paused").asBoolean()) {
            field("Paused", detail.at("/details/pauseMessage").asText("yes"));
        }
        if (detail.path("details").has("failoverPhase")) {
            field("Failover", detail.at("/details/failoverPhase").asText() + ": "
                    + detail.at("/details/failoverMessage").asText());
        }
        JsonNode verdict = detail.at("/details/verdict");
        if (verdict.isObject()) {
            String why = causeAndRemedy(verdict);
            field("Verdict", text(verdict, "summary") + (why.isEmpty() ? "" : " (" + why + ")"));
        }
        if (detail.path("details").has("pid")) {
            field("PID", detail.at("/details/pid").asText() + " on server " + detail.at("/details/server").asText());
        }
        field("Restarts", text(detail, "restarts"));
        if (detail.path("details").has("nextStartTime")) {
            field("Next start", time(detail.path("details"), "nextStartTime", ""));
        }
        lastFailover(detail).ifPresent(text -> field("Last outage", text));
        outdatedPods(detail).ifPresent(text -> field("Old gate", text));
        if (detail.path("details").has("protection")) {
            field("API outage", protection(detail.path("details")));
        }
        guard(detail.path("details"));
        if (detail.path("details").has("note")) {
            field("Note", detail.at("/details/note").asText());
        }
        detail.path("warnings").forEach(warning -> field("Warning", warning.asText()));
        field("Times in", ZoneId.systemDefault().getId());
        if (detail.hasNonNull("lastExit")) {
            lastExit(detail.path("lastExit"));
        }
        if (detail.has(EXPECTED_OUTAGE)) {
            expectedOutage(detail.path(EXPECTED_OUTAGE));
        }
        timeline(detail.path("timeline"));
        out.println("Spec:");
        OutputOptions.yaml(detail.path("spec")).lines().filter(line -> !line.equals("---"))
                .forEach(line -> out.println("  " + Printable.line(line)));
        section(hostProgram ? "Processes" : "Pods",
                List.of("NAME", "STATUS", "READY", "ROLE", "RESTARTS", machineColumn(), "CREATED", "MESSAGE"),
                detail.path("pods"),
                pod -> List.of(text(pod, "name"), text(pod, "status"), pod.path("ready").asBoolean() ? "yes" : "no",
                        text(pod, "role"), text(pod, "restarts"), text(pod, "node"), time(pod, "createdAt", "-"),
                        pod.path("message").asText()));
        // An older controller does not tell the two apart.
        Map<Boolean, List<JsonNode>> events = EventsCommand.oldestFirst(detail.path("events")).stream()
                .collect(Collectors.partitioningBy(event -> event.path("own").asBoolean(true)));
        podEvents(events.getOrDefault(false, List.of()), text(detail, "namespace") + "/" + text(detail, "name"));
        if (detail.hasNonNull("cron")) {
            cron(detail.path("cron"));
        }
        section("Events", EventsCommand.HEAD, events.getOrDefault(true, List.of()), EventsCommand::row);
    }

    private void guard(JsonNode details) {
        containers("Guarded", details.path("guardedContainers"));
        containers("Passive", details.path("passiveContainers"));
        containers("Unguarded", details.path("unguardedContainers"));
        details.path("warnings").forEach(warning -> field("Warning", warning.asText()));
    }

    static String causeAndRemedy(JsonNode verdict) {
        String remedy = verdict.path("remedy").asText();
        return verdict.path("cause").asText() + (remedy.isEmpty() ? "" : "; " + remedy);
    }

    private void expectedOutage(JsonNode outage) {
        field(hostProgram ? "Server loss" : "Node loss", text(outage, "summary"));
        for (JsonNode part : outage.path("parts")) {
            out.printf("  %-13s%s%n", text(part, "part"),
                    Printable.line(text(part, "time") + ": " + text(part, "cause")));
            if (!part.path("remedy").asText().isEmpty()) {
                out.printf("%15s-> %s%n", "", Printable.line(text(part, "remedy")));
            }
        }
    }

    /** A workload's last change of holder, beginning with how long it was not ready. */
    static Optional<String> lastFailover(JsonNode workload) {
        JsonNode details = workload.path("details");
        return Timestamps.parse(details.path("lastFailoverTime").asText())
                .map(time -> (details.has("lastFailoverOutage")
                        ? text(details, "lastFailoverOutage") + " until ready again"
                        : workload.path("healthy").asBoolean() ? "not measured" : "not ready yet, or not measured")
                        + " (" + text(details, "lastFailoverCause") + ", new holder at " + Ages.local(time.toString())
                        + " after a gap of "
                        + Durations.readable(Duration.ofMillis(details.path("lastFailoverGapMillis").asLong())) + ")");
    }

    private void containers(String title, JsonNode names) {
        if (!names.isEmpty()) {
            field(title, names.valueStream().map(JsonNode::asText).collect(Collectors.joining(", ")));
        }
    }

    private void podEvents(List<JsonNode> oldestFirst, String workload) {
        int older = Math.max(0, oldestFirst.size() - POD_EVENTS);
        section(hostProgram ? "Process events" : "Pod events", EventsCommand.HEAD,
                oldestFirst.subList(older, oldestFirst.size()), EventsCommand::row);
        if (older > 0) {
            out.println("  " + Printable.line("and " + older + " older; see \"highlander events " + workload + "\""));
        }
    }

    private static String protection(JsonNode details) {
        List<String> witnesses = details.path("witnesses").valueStream().map(JsonNode::asText).toList();
        String message = details.path("protectionMessage").asText();
        return details.path("protection").asText()
                + (witnesses.isEmpty() ? "" : " (witnesses: " + String.join(", ", witnesses) + ")")
                + (message.isEmpty() ? "" : "; " + message);
    }

    /** The pods of a workload whose guard is outdated, with the remedy. */
    static Optional<String> outdatedPods(JsonNode workload) {
        List<String> pods = workload.at("/details/outdatedPods").valueStream().map(JsonNode::asText).toList();
        return pods.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(", ", pods) + "; " + workload.at("/details/remedy").asText());
    }

    private void lastExit(JsonNode exit) {
        String code = exit.path("exitCode").asInt() < 0 ? "no code" : "code " + text(exit, "exitCode");
        field("Last exit", code + (hostProgram ? " of " : " of pod ") + text(exit, "pod") + " at "
                + time(exit, "at", "an unknown time")
                + (exit.path("message").asText().isEmpty() ? "" : ": " + text(exit, "message")));
        JsonNode log = exit.path("log");
        for (int i = Math.max(0, log.size() - LOG_LINES); i < log.size(); i++) {
            out.println("  | " + Printable.line(COLOURS.matcher(log.path(i).asText()).replaceAll("")));
        }
    }

    private void cron(JsonNode cron) {
        if (text(cron, "schedule").equals(CrontabSyntax.MANUAL)) {
            field("Schedule", "on demand");
        } else {
            field("Schedule", text(cron, "schedule") + " (" + text(cron, "timeZone") + ")");
            field("Next run", time(cron, "next", cron.path("suspended").asBoolean() ? "none, suspended" : "none"));
        }
        if (cron.hasNonNull("backlog")) {
            backlog(cron.path("backlog"));
        }
        section("Runs", List.of("JOB", "RESULT", "ATTEMPTS", "SCHEDULED", "STARTED", "FINISHED", "BY", "MESSAGE"),
                reversed(cron.path("runs")),
                run -> List.of(text(run, "job"), text(run, run.has("outcome") ? "outcome" : "result"),
                        text(run, "attempts"), time(run, "scheduledAt", "manual"),
                        time(run, "startedAt", "-"), time(run, "finishedAt", "-"), RunsCommand.authors(run),
                        run.path("message").asText()));
    }

    /** Its times are in RFC 3339, as {@code run --for} takes them. */
    private void backlog(JsonNode backlog) {
        field("Backlog",
                text(backlog, "summary") + (backlog.hasNonNull("next") ? "; next " + text(backlog, "next") : ""));
        if (!backlog.path("failures").isEmpty()) {
            section("Failed times", List.of("SCHEDULED", "JOB", "MESSAGE"), backlog.path("failures"),
                    failure -> List.of(text(failure, "scheduledAt"), text(failure, "job"), text(failure, "message")));
        }
    }

    private void timeline(JsonNode timeline) {
        field("Overlaps", text(timeline, "summary")
                + (timeline.hasNonNull("knownSince") ? " Known since " + time(timeline, "knownSince", "") + "." : ""));
        section("Timeline", List.of("FROM", "TO", "DURATION", "HOLDER", machineColumn(), "CLUSTER", "EPOCH", "NOTE"),
                reversed(timeline.path("entries")),
                entry -> List.of(time(entry, "from", "unknown"),
                        time(entry, "to", entry.path("ongoing").asBoolean() ? "now" : "unknown"), duration(entry),
                        holder(entry), text(entry, "node"), text(entry, "cluster"), text(entry, "epoch"),
                        reason(entry)));
    }

    private static String holder(JsonNode entry) {
        return switch (text(entry, "type")) {
            case "held" -> text(entry, "pod");
            case "overlap" -> "OVERLAP " + text(entry, "pod");
            default -> "(" + text(entry, "type") + ")";
        };
    }

    private static String duration(JsonNode entry) {
        if (!entry.hasNonNull("from") || !entry.hasNonNull("to")) {
            return "-";
        }
        Instant to = Instant.parse(text(entry, "to"));
        long millis = Duration.between(Instant.parse(text(entry, "from")), to).toMillis();
        return millis % 1000 != 0 && millis < 120_000
                ? String.format(Locale.ROOT, "%.3fs", millis / 1e3)
                : Ages.since(text(entry, "from"), to);
    }

    private String machineColumn() {
        return hostProgram ? "SERVER" : "NODE";
    }

    private void field(String name, String value) {
        out.printf("%-13s%s%n", name + ":", Printable.line(value));
    }

    private void section(String title, List<String> head, Iterable<JsonNode> items,
            Function<JsonNode, List<String>> row) {
        if (!items.iterator().hasNext()) {
            field(title, "<none>");
            return;
        }
        Table table = new Table(head);
        items.forEach(item -> table.row(row.apply(item)));
        StringWriter lines = new StringWriter();
        table.print(new PrintWriter(lines));
        out.println(title + ":");
        out.print(lines.toString().indent(2));
    }

    private static String reason(JsonNode node) {
        String reason = node.path("reason").asText();
        String message = node.path("message").asText();
        return reason.isEmpty() || message.isEmpty() ? reason + message : reason + ": " + message;
    }

    private static List<JsonNode> reversed(JsonNode items) {
        List<JsonNode> list = new ArrayList<>();
        items.forEach(list::addFirst);
        return list;
    }

    private static String text(JsonNode node, String field) {
        String text = node.path(field).asText("");
        return text.isEmpty() ? "-" : text;
    }

    private static String time(JsonNode node, String field, String absent) {
        return node.hasNonNull(field) ? Ages.local(node.path(field).asText()) : absent;
    }
}
