package dev.highlander.testsupport.attempts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.DynamicTest;

/**
 * Crosses the kinds of workloads, with and without a guard, with the ways in which a program ends. Each row checks the starts that the program has counted
 * itself, the outcome, the cause and the output. A subclass connects it to a cluster with a controller.
 */
public abstract class AttemptTable {
    /** Misbehaves at its first start. It exits with 0 on SIGTERM, as most servers do, which Kubernetes takes for a success. */
    private static final String PROGRAM = """
            files=${0%/*}/$1
            trap 'rm -f $files.sick; echo "last words of $1"; exit 0' TERM
            [ -e $files.starts ] && [ $2 != RETRIES ] && set -- $1 AGAIN_$2
            echo start >>$files.starts
            case $2 in
              SUCCESS | AGAIN_INIT) echo "last words of $1"; exit 0;;
              EXIT_CODE | INIT | RETRIES) echo "last words of $1" >&2; exit 3;;
              SIGNAL) echo "last words of $1"; sh -c 'kill -9 $$'; exit $?;;
              MEMORY) echo "last words of $1"; sleep 2; x=x; while :; do x=$x$x; done;;
              PROBE) : >$files.sick;;
            esac
            while :; do sleep 1 & wait; done
            """;

    /** As in the names of the custom resources. */
    public enum Kind {
        Process, CronJob, Service, Persistent
    }

    /** How a program ends, with the result, cause and message that are expected of it. */
    public enum Ending {
        SUCCESS("Succeeded", "None", ""),
        EXIT_CODE("Failed", "ExitCode", "main exited with code 3"),
        RETRIES("Failed", "ExitCode", "main exited with code 3"),
        SIGNAL("Failed", "Signal", "SIGKILL"),
        MEMORY("Failed", "OOMKilled", "OOMKilled"),
        PROBE("Failed", "Probe", "main was killed: Liveness probe failed"),
        INIT("Failed", "InitContainer", "init container prepare exited with code 3"),
        NO_START("Failed", "StartFailed", "/no/such/program"),
        DELETION("Interrupted", "PodDeleted", "its pod was deleted"),
        TIMEOUT("TimedOut", "Deadline", "activeDeadlineSeconds"),
        STOP("Stopped", "StopRequested", "stopped on request");

        private final String result;
        private final String cause;
        private final String message;

        Ending(String result, String cause, String message) {
            this.result = result;
            this.cause = cause;
            this.message = message;
        }
    }

    private record Row(Kind kind, boolean guarded, Ending ending) {
        String name() {
            return (kind + (guarded ? "-guarded-" : "-") + ending).toLowerCase(Locale.ROOT).replace('_', '-');
        }

        boolean alwaysRuns() {
            return kind == Kind.Service || kind == Kind.Persistent;
        }

        boolean applies() {
            return switch (ending) {
                case TIMEOUT, STOP -> kind == Kind.CronJob;
                case RETRIES -> !alwaysRuns();
                default -> true;
            };
        }

        int starts() {
            if (ending == Ending.NO_START) {
                return 0;
            }
            return alwaysRuns() || ending == Ending.RETRIES || (ending == Ending.DELETION && kind == Kind.Process)
                    ? 2
                    : 1;
        }

        /** A service must not exit at all. Under a guard the gate does start, and exits with 127. */
        Ending expected() {
            return (ending == Ending.SUCCESS && alwaysRuns()) || (ending == Ending.NO_START && guarded)
                    ? Ending.EXIT_CODE
                    : ending;
        }

        String message() {
            return expected() == ending
                    ? ending.message
                    : "main exited with code " + (ending == Ending.SUCCESS ? 0 : 127);
        }

        /** Only cron jobs keep the output of a pod that somebody has deleted. */
        boolean keepsOutput() {
            return ending != Ending.NO_START && (ending != Ending.DELETION || kind == Kind.CronJob);
        }
    }

    private final Path directory;
    private final Set<Row> started = new HashSet<>();

    /** Pods mount the directory from their node. */
    protected AttemptTable(Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(directory.resolve("program"), PROGRAM);
    }

    protected abstract void create(String manifest);

    protected abstract void delete(String manifest);

    protected abstract void deletePods(String workload);

    /** Runs the CLI, which must succeed. */
    protected abstract void highlander(String command, String workload);

    /** The body of a response of the leader's console. */
    protected abstract String get(String path);

    /** Starts the rows of one kind side by side, and returns a test for each. No row runs twice. */
    public final Stream<DynamicTest> rows(Kind kind, boolean guarded, Set<Ending> endings) {
        List<Row> rows = endings.stream().map(ending -> new Row(kind, guarded, ending)).filter(Row::applies)
                .filter(started::add).toList();
        rows.forEach(row -> create(manifest(row)));
        // The row with a deadline starts later and alone, so that its program has the time to start.
        rows.stream().filter(row -> row.ending != Ending.TIMEOUT).forEach(this::startRun);
        return rows.stream().map(row -> DynamicTest.dynamicTest(row.name(), () -> {
            try {
                disturb(row);
                eventually(() -> check(row));
                System.out.printf("%-32s starts %d  %-12s %-14s output %s%n", row.name(), starts(row),
                        row.expected().result, row.expected().cause, row.keepsOutput() ? "kept" : "-");
            } finally {
                delete(manifest(row));
            }
        }));
    }

    private void startRun(Row row) {
        if (row.kind == Kind.CronJob) {
            eventually(() -> assertHas("/api/workloads/" + row.name(), "nextScheduleTime"));
            highlander("run", row.name());
        }
    }

    private void disturb(Row row) {
        if (row.ending == Ending.TIMEOUT) {
            startRun(row);
        } else if (row.ending == Ending.DELETION || row.ending == Ending.STOP) {
            eventually(() -> {
                assertEquals(1, starts(row));
                assertHas("/api/workloads/" + row.name() + "/detail", "\"status\":\"Running\"");
            });
            if (row.ending == Ending.STOP) {
                highlander("stop", row.name());
            } else {
                deletePods(row.name());
            }
        }
    }

    private void check(Row row) throws IOException {
        Ending expected = row.expected();
        String status = "/api/workloads/" + row.name();
        List<String> counters = get("/metrics").lines()
                .filter(line -> line.contains("workload_attempts_total") && line.contains("\"" + row.name() + "\""))
                .toList();
        assertTrue(counters.stream().anyMatch(
                line -> line.contains("result=\"" + expected.result) && line.contains("cause=\"" + expected.cause)),
                () -> "no such attempt among " + counters + "; the workload is " + get(status + "/detail"));
        if (row.kind == Kind.CronJob) {
            assertHas(status + "/detail", "\"outcome\":\"" + expected.result,
                    "\"healthy\":" + (expected == Ending.SUCCESS || expected == Ending.STOP));
            assertHas("/api/runs/" + row.name(), "\"attemptCount\":" + Math.max(1, row.starts()), row.message());
            deletePods(row.name());
        } else if (row.kind == Kind.Process) {
            assertHas(status, "\"phase\":\""
                    + Map.of(Ending.SUCCESS, "Completed", Ending.DELETION, "Running").getOrDefault(expected, "Failed"));
        }
        if (expected.result.equals("Failed")) {
            assertHas(status + "/detail", "AttemptFailed", row.message());
            // A service that runs again is healthy, and has its last failure only in the detail.
            assertHas(status, row.alwaysRuns() ? "" : row.message());
        }
        if (row.keepsOutput()) {
            assertHas("/api/logs/" + row.name() + "?previous=" + row.alwaysRuns(), "last words of " + row.name());
        }
        assertEquals(row.starts(), starts(row), "starts");
    }

    private String manifest(Row row) {
        String common = "image: 'busybox:1.36', volumeMounts: [{name: files, mountPath: %s}]".formatted(directory);
        String program = "command: [sh, %s/program, %s, %s]".formatted(directory, row.name(), row.ending);
        String main = switch (row.ending) {
            case INIT -> "command: [sleep, '1000']";
            case NO_START -> "command: [/no/such/program]";
            case MEMORY -> program + ", resources: {limits: {memory: 32Mi}}";
            case PROBE -> program
                    + ", livenessProbe: {exec: {command: [test, '!', -e, %s/%s.sick]}, periodSeconds: 1, timeoutSeconds: 30, failureThreshold: 2}"
                            .formatted(directory, row.name());
            default -> program;
        };
        int retries = EnumSet.of(Ending.RETRIES, Ending.TIMEOUT, Ending.STOP).contains(row.ending) ? 1 : 0;
        String ofKind = switch (row.kind) {
            case Process -> "maxRestarts: " + retries;
            case CronJob -> "schedule: '@every 24h', backoffLimit: " + retries
                    + (row.ending == Ending.TIMEOUT ? ", activeDeadlineSeconds: " + (row.guarded ? 40 : 15) : "");
            case Service -> "replicas: 1";
            case Persistent -> "replicas: 1, persistentVolumes: [{name: data, mountPath: /var/data, size: 1Mi}]";
        };
        String guard = row.guarded
                ? ", guard: {leaseDuration: 60s, standbys: " + (row.kind == Kind.Process ? 1 : 0) + "}"
                : "";
        return """
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: %s}
                spec: {%s, terminationGracePeriod: 10s,
                  template: {spec: {volumes: [{name: files, hostPath: {path: %s}}], initContainers: [%s], containers: [{name: main, %s, %s}]}}}
                """
                .formatted(row.kind, row.name(), ofKind + guard, directory,
                        row.ending == Ending.INIT ? "{name: prepare, " + common + ", " + program + "}" : "", common,
                        main);
    }

    private int starts(Row row) throws IOException {
        Path file = directory.resolve(row.name() + ".starts");
        return Files.exists(file) ? Files.readAllLines(file).size() : 0;
    }

    private void assertHas(String path, String... parts) {
        String body = get(path);
        Stream.of(parts).forEach(part -> assertTrue(body.contains(part), () -> path + " lacks " + part + ": " + body));
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(500))
                .atMost(Duration.ofMinutes(3)).untilAsserted(assertion);
    }
}
