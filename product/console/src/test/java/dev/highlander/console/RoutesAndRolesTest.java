package dev.highlander.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.TeamConsole.Reply;
import dev.highlander.console.internal.Route;
import dev.highlander.console.model.WorkloadStatusView;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may use which route of the console, and whom an order names. */
class RoutesAndRolesTest {
    /** A route, a request, and its status without a token and with the roles run, read and operate. The role run has batch/*. */
    private static final String TABLE = """
            HEALTH          GET /healthz                                     200  200  200  200
            HEALTH          GET /health                                      200  200  200  200
            READINESS       GET /readyz                                      200  200  200  200
            PAGE            GET /                                            200  200  200  200
            PAGE            GET /console.js                                  200  200  200  200
            PAGE            GET /workloads/cronjob/blog/backup               200  200  200  200
            SESSION         GET /api/session                                 401  403  200  200
            SESSION         POST /api/session                                401  403  200  200
            SESSION         DELETE /api/session                              200  200  200  200
            METRICS         GET /metrics                                     401  403  200  200
            PLAIN_STATUS    GET /status                                      401  403  200  200
            STATUS          GET /api/status                                  401  403  200  200
            DEBUG_STATUS    GET /debug/status                                401  403  200  200
            SUMMARY         GET /api/summary                                 401  403  200  200
            OVERVIEW        GET /api/overview                                401  403  200  200
            WORKLOADS       GET /api/workloads                               401  403  200  200
            WORKLOAD_NAMES  GET /api/workload-names                          401  403  200  200
            DETAIL          GET /api/workloads/batch/export/detail           401  403  200  200
            WORKLOAD        GET /api/workloads/batch/export                  401  403  200  200
            TIMELINE        GET /api/timeline/batch/export                   401  403  200  200
            ROLLOUT         GET /api/rollout/batch/export                    401  403  200  200
            OUTAGE          GET /api/expected-outage/batch/export            401  403  200  200
            NODE_LOSS       GET /api/node-loss                               401  403  200  200
            PODS            GET /api/pods                                    401  403  200  200
            STORE           GET /api/dbinfo                                  401  403  200  200
            SHARDS          GET /api/shards                                  401  403  200  200
            CONTROLLERS     GET /api/controllers                             401  403  200  200
            EVENTS          GET /api/events                                  401  403  200  200
            HISTORY         GET /api/history                                 401  403  200  200
            RAFT            GET /api/raft                                    401  403  404  404
            EVENT_STREAM    GET /api/events-stream                           401  403  200  200
            SHARD_STREAM    GET /api/shards-stream                           401  403  200  200
            SERVERS         GET /api/servers                                 401  403  200  200
            COPIES          GET /api/copies/batch/export                     401  403  200  200
            STOP_BLOCKERS   GET /api/servers/stop-blockers                   401  403  200  200
            RUNS            GET /api/runs                                    401  200  200  200
            RUNS            GET /api/runs/batch/export                       401  200  200  200
            RUNS            GET /api/runs/blog/backup                        401  403  200  200
            LOG             GET /api/logs/batch/export                       401  200  200  200
            LOG             GET /api/logs/blog/backup                        401  403  200  200
            ARCHIVED_LOGS   GET /api/archived-logs/batch/export              401  200  200  200
            ARCHIVED_LOGS   GET /api/archived-logs/blog/backup               401  403  200  200
            RUN             POST /api/workloads/batch/export/run             401  200  403  200
            RUN             POST /api/workloads/blog/backup/run              401  403  403  200
            STOP            POST /api/workloads/batch/export/stop            401  403  403  200
            BACKFILL        POST /api/workloads/batch/export/backfill?RANGE  401  403  403  200
            CANCEL          POST /api/workloads/batch/export/cancel          401  403  403  200
            SUSPEND         POST /api/workloads/batch/export/suspend         401  403  403  200
            RESUME          POST /api/workloads/batch/export/resume          401  403  403  200
            RESTART         POST /api/workloads/batch/export/restart         401  403  403  200
            SIGNAL          POST /api/workloads/batch/export/signal?name=HUP 401  403  403  200
            SWITCHOVER      POST /api/workloads/batch/export/switchover      401  403  403  200
            PAUSE           POST /api/workloads/batch/export/pause           401  403  403  200
            UNPAUSE         POST /api/workloads/batch/export/unpause         401  403  403  200
            PAUSE           POST /api/pause                                  401  403  403  200
            UNPAUSE         POST /api/unpause                                401  403  403  200
            DRAIN_SERVER    POST /api/servers/one/drain                      401  403  403  200
            RESUME_SERVER   POST /api/servers/one/resume                     401  403  403  200
            REMOVE_SERVER   POST /api/servers/one/remove                     401  403  403  200
            STEP_DOWN       POST /api/step-down                              401  403  403  200
            UNKNOWN_QUERY   GET /api/nothing                                 401  403  404  404
            UNKNOWN_ORDER   POST /api/workloads/batch/export/delete          401  403  403  405
            UNKNOWN_ORDER   DELETE /api/runs/batch/export                    401  403  403  405
            """;
    private static final List<String> USERS = List.of("", "ci", "support", "ops");
    private static final String RANGE = "from=2026-03-01T00:00:00Z&to=2026-03-02T00:00:00Z";

    @AutoClose
    private final CapturedLog log = new CapturedLog("highlander.orders");
    @AutoClose
    private TeamConsole team;

    private record Row(Route route, String request, List<Integer> statuses) {}

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        team = new TeamConsole(folder);
    }

    @Test
    void theTableHasEveryRoute() {
        assertThat(rows()).extracting(Row::route).contains(Route.values());
    }

    @Test
    void everyRouteRespondsToEveryRoleAsTheTableSays() throws Exception {
        for (Row row : rows()) {
            List<Integer> statuses = new ArrayList<>();
            for (String user : USERS) {
                statuses.add(team.send(user, row.request).status());
            }
            assertThat(statuses).as(row.request).isEqualTo(row.statuses);
        }
    }

    @Test
    void everyOrderIsLoggedOnceWithItsAuthor() throws Exception {
        for (Row row : rows()) {
            if (row.request.startsWith("POST") && !row.route.isOpen() && row.statuses.getLast() == 200) {
                team.send("ops", row.request, "X-Forwarded-User", row.request.replace("?" + RANGE, ""));

                assertThat(log.lines("author=\"ops (unverified: " + row.request.replace("?" + RANGE, "") + ")\""))
                        .as(row.request).singleElement().asString().contains("order=" + row.route + " ");
            }
        }
        assertThat(log.lines(TeamConsole.token("ops"))).isEmpty();
    }

    @Test
    void noResponseToTheRoleRunDependsOnOtherWorkloads() throws Exception {
        Map<String, Reply> withOthers = tryEverySpelling();
        assertThat(team.source.touched)
                .hasSameElementsAs(TeamConsole.OWN.stream().map(WorkloadStatusView::fullName).toList());
        assertThat(team.source.orders).allMatch(order -> order.startsWith("RUN "));

        team.source.declared.removeAll(TeamConsole.FOREIGN);

        tryEverySpelling()
                .forEach((request, reply) -> assertThat(withOthers.get(request)).as(request).isEqualTo(reply));
    }

    private Map<String, Reply> tryEverySpelling() throws Exception {
        List<String> requests = new ArrayList<>(List.of("GET /api/runs", "GET /api/runs?namespace=blog",
                "GET /api/runs?filter=b", "GET /api/runs?name=blog/backup", "GET /api/runs?name=migrate&kind=process",
                "GET /api/logs/blog/backup?server=one&id=any", "GET /api/logs/blog/backup?run=backup-1",
                "GET /api/logs/shop/migrate/../../blog/backup", "GET /api/runs/shop/migrate/../../../status",
                "GET /api/logs/blog%2Fbackup", "GET /api/runs/blog/backup;/shop/migrate", "HEAD /api/runs/blog/backup",
                "HEAD /api/logs/blog/backup", "GET /api/workloads/shop/run", "GET /api/workloads/migrate/detail",
                "POST /api/workloads/migrate/run/suspend", "POST /api/workloads/migrate/run/../suspend",
                "POST /api/workloads/migrate/suspend;/run", "PUT /api/workloads/blog/backup/run"));
        for (String name : List.of("migrate", "shop/migrate", "blog/migrate", "cj/migrate", "wlp/migrate", "backup",
                "migrate-all", "export", "batch-two/export", "batch/worker", "batch/injected", "shop/run")) {
            for (String query : List.of("", "?kind=process", "?namespace=blog", "?namespace=shop&namespace=blog",
                    "?defaultNamespace=blog")) {
                requests.add("POST /api/workloads/" + name + "/run" + query);
                for (String route : List.of("runs", "logs", "archived-logs")) {
                    requests.add("GET /api/" + route + "/" + name + query);
                }
            }
        }
        Map<String, Reply> replies = new LinkedHashMap<>();
        for (String request : requests) {
            replies.put(request, team.send("ci", request));
        }
        return replies;
    }

    @Test
    void theRoleRunSetsParametersButCannotTurnARunIntoAnotherOrder() throws Exception {
        String run = "POST /api/workloads/migrate/run";

        assertThat(team.send("ci", run + "?set.REGION=eu&force=true&" + RANGE).status()).isEqualTo(200);
        assertThat(team.send("ci", run, "X-Highlander-Intent", "suspend").status()).isEqualTo(403);
        assertThat(team.send("ci", "POST /api/workloads/migrate/suspend", "X-Highlander-Intent", "run").status())
                .isEqualTo(403);
        assertThat(team.source.orders).containsExactly("RUN cronjob shop/migrate", "REGION=eu");
    }

    @Test
    void theRoleRunGetsNoSessionNoMetricsAndNoOtherContainer() throws Exception {
        assertThat(team.send("ci", "POST /api/session").cookies()).isEmpty();
        assertThat(team.send(team.metricsPort(), "ci", "GET /metrics").status()).isEqualTo(403);
        assertThat(team.send(team.metricsPort(), "ci", "POST /api/workloads/migrate/run").status()).isEqualTo(405);
        assertThat(team.send("ci", "GET /api/logs/migrate?container=highlander-guard").status()).isEqualTo(403);
        assertThat(team.source.touched).isEmpty();
    }

    @Test
    void aFailoverIsForcedOnlyByAnOperatorWhoConfirmsThatTheServerIsOff() throws Exception {
        String force = "POST /api/servers/gone/remove?forceFailover=true";

        assertThat(team.send("ops", force).status()).isEqualTo(400);
        assertThat(team.send("support", force + "&confirmOff=true").status()).isEqualTo(403);
        assertThat(team.send("ops", force + "&confirmOff=true").body()).contains("forced");
        assertThat(team.send("ops", "POST /api/servers/one/remove?confirmOff=true").body()).contains("removed");
    }

    @Test
    void aRefusalSaysWhatTheTokenIsFor() throws Exception {
        assertThat(team.send("ci", "POST /api/workloads/blog/backup/run").body())
                .contains(
                        "user ci may only start these cron jobs, and read their runs and output: shop/migrate, batch/*;"
                                + " blog/backup is not among them, or does not exist");
    }

    @Test
    void aForwardedUserGrantsNothing() throws Exception {
        assertThat(team.send("", "GET /api/status", "X-Forwarded-User", "ops").status()).isEqualTo(401);
        assertThat(team.send("ci", "GET /api/status", "X-Forwarded-User", "ops").status()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"''| ci", "ci | ci", "\u00e9quipe | ci (unverified: \u00e9quipe)",
        "'a\tb\u202ec\u2028d' | ci (unverified: a?b?c?d)"})
    void aForwardedUserIsOneLineOfText(String label, String author) throws Exception {
        // Java's client cannot send UTF-8 in a header.
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), team.port())) {
            socket.getOutputStream().write(("POST /api/workloads/migrate/run HTTP/1.0\r\nX-Highlander-Intent: run\r\n"
                    + "Authorization: Bearer " + TeamConsole.token("ci") + "\r\nX-Forwarded-User: " + label
                    + "\r\n\r\n")
                    .getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).contains("200 OK");
        }
        assertThat(team.source.lastAuthor).isEqualTo(author);
    }

    @Test
    void aForwardedUserIsCutAndCannotPoseAsAFieldOfTheLog() throws Exception {
        team.send("ci", "POST /api/workloads/migrate/run", "X-Forwarded-User", "x".repeat(5000));
        assertThat(team.source.lastAuthor).isEqualTo("ci (unverified: " + "x".repeat(64) + "...)");

        team.send("ci", "POST /api/workloads/migrate/run", "X-Forwarded-User", "poser\" author=\"ops");
        assertThat(log.lines("poser")).singleElement().asString().doesNotContain("author=\"ops");
    }

    private static List<Row> rows() {
        return TABLE.lines().map(line -> List.of(line.split(" +", -1)))
                .map(words -> new Row(Route.valueOf(words.get(0)),
                        words.get(1) + " " + words.get(2).replace("RANGE", RANGE),
                        words.subList(3, words.size()).stream().map(Integer::valueOf).toList()))
                .toList();
    }
}
