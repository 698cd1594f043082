package dev.highlander.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Every command and console action, in a controller's pod and so under the chart's own account. */
@ExtendWith(EndToEnd.class)
class ChartCommandsTest {
    private static final Path SNAPSHOTS = Path.of("lab/compatibility/release/src/test/snapshots");
    /** In this order: the command line or a GET, the console action that it sends, and a part of its output. */
    private static final List<Row> TABLE = """
            status                                    |            | shared
            leader                                    |            | shared
            history                                   |            | shared
            workloads                                 |            | table-job
            pods                                      |            | table-web
            events                                    |            | table-web
            describe table-web                        |            | holder
            /api/node-loss                            |            | "loss"
            /api/expected-outage/table-web            |            | success
            /api/timeline/table-web                   |            | <svg
            switchover table-web                      | switchover | table-web
            run table-job --wait                      | run        | report sent
            runs table-job                            |            | Succeeded
            logs table-job                            |            | report sent
            run table-slow                            | run        | runs now
            run table-slow --for 2024-02-29T00:00:00Z | backfill   | table-slow
            run table-slow --cancel                   | cancel     | table-slow
            stop table-slow                           | stop       | is stopping
            restart table-web table-one table-set     | restart    | table-set is restarting
            pause table-web                           | pause      | is paused
            unpause table-web                         | unpause    | is unpaused
            pause --all                               | pause      | is paused
            unpause --all                             | unpause    | is unpaused
            suspend table-web table-one table-set table-job | suspend | table-job is suspended
            resume table-web table-one table-set table-job  | resume  | table-job is resumed
            doctor                                    |            | may do everything
            epoch show                                |            | epoch
            step-down                                 | step-down  | shared
            """.lines().map(line -> line.split(" *\\| *", -1)).map(cells -> new Row(cells[0], cells[1], cells[2]))
            .toList();
    /**
     * They make no request to a cluster, run with their caller's rights or an account of their own, or are the controller itself.
     * Only {@code up} serves {@code reload}, {@code servers} with its routes, and {@code signal}, which is for host programs.
     */
    private static final Set<String> EXEMPT = Set.of("apiserver", "bench", "completion", "controller",
            "controller-manager", "demo", "drill", "envtest", "help",
            "image", "import", "inject", "kubeconfig", "lock", "node", "notify", "raft", "reload", "scheduler",
            "servers", "shards", "signal", "store", "uninject", "up", "validate", "version");

    private record Row(String line, String action, String output) {}

    @Test
    @Tag(EndToEnd.CORE)
    void theTableHasEveryCommandAndConsoleAction() throws IOException {
        assertThat(inSnapshot("commands.txt", "^highlander ([a-z][-a-z]*)\t"))
                .filteredOn(command -> !EXEMPT.contains(command))
                .isNotEmpty().isSubsetOf(TABLE.stream().map(row -> row.line.split(" ", -1)[0]).toList());
        assertThat(inSnapshot("routes.txt", "^POST (?!/api/servers/)[-a-z/]*/([-a-z]+)[?\t]"))
                .filteredOn(action -> !action.equals("session") && !action.equals("signal"))
                .isNotEmpty().isSubsetOf(TABLE.stream().map(Row::action).toList());
    }

    @Test
    void noneIsForbidden(Release release) {
        String sleeps = "command: [sleep, '1000']";
        String neverDue = "schedule: '0 0 29 2 *', timeZone: UTC, ";
        release.apply(
                workload("Process", "table-one", sleeps) + workload("Persistent", "table-set", sleeps + ", replicas: 1")
                        + workload("Service", "table-web", sleeps + ", replicas: 1, guard: {standbys: 1}")
                        + workload("CronJob", "table-job", neverDue + "command: [echo, report sent]")
                        + workload("CronJob", "table-slow", neverDue + sleeps));
        Controllers controllers = release.controllers();
        controllers.awaitHealthy("table-one", "table-set", "table-web", "table-job", "table-slow");
        release.cluster().kubectl(
                "wait wls/table-web --for=jsonpath={.status.guard.standbys}=1 --timeout=3m -n " + release.namespace());

        assertThat(TABLE).allSatisfy(row -> {
            String output = row.line.startsWith("/") ? controllers.get(row.line) : controllers.highlander(row.line);
            assertThat(output).contains(row.output);
            assertThat(output.lines()).as(row.line)
                    .noneMatch(line -> line.contains("forbidden") && !Controllers.isAboutNewCrd(line));
        });
        controllers.assertNoCrashOrDenial();
    }

    private static List<String> inSnapshot(String file, String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.MULTILINE).matcher(Files.readString(SNAPSHOTS.resolve(file))).results()
                .map(match -> match.group(1)).toList();
    }

    private static String workload(String kind, String name, String fields) {
        return """
                ---
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: %s}
                spec: {image: 'busybox:1.36', gracePeriod: 1s, %s}
                """.formatted(kind, name, fields);
    }
}
