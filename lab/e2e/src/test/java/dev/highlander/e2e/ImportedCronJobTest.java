package dev.highlander.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs each shape of job as a CronJob and as the workload that {@code import} makes of it, and compares what their programs have written. */
@ExtendWith(EndToEnd.class)
class ImportedCronJobTest {
    private static final String SECOND_TRY = "[ $(wc -l </out/steps) -gt 1 ]";

    private final Release release;
    private final Cluster cluster;

    record Shape(String name, String jobFields, String podFields, String result, List<String> steps) {
        @Override
        public String toString() {
            return name;
        }
    }

    ImportedCronJobTest(Release release) {
        this.release = release;
        this.cluster = release.cluster();
    }

    static List<Shape> shapes() {
        return List.of(
                new Shape("retry", "", pod("Never", "", SECOND_TRY), "Succeeded", List.of("work", "work")),
                new Shape("in-place", "", pod("OnFailure", "", SECOND_TRY), "Succeeded", List.of("work", "work")),
                new Shape("limit", "backoffLimit: 1,", pod("Never", "", "exit 3"), "Failed", List.of("work", "work")),
                new Shape("deadline", "activeDeadlineSeconds: 30,", pod("Never", "", "sleep 1000"), "TimedOut",
                        List.of("work")),
                new Shape("steps", "", pod("Never", container("dump", "true", ""), "true"), "Succeeded",
                        List.of("dump", "work")),
                new Shape("sidecar", "",
                        pod("Never", container("proxy", "sleep 1000", "restartPolicy: Always,"),
                                "until " + SECOND_TRY + "; do sleep 1; done"),
                        "Succeeded", List.of("proxy", "work")));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void importedJobBehavesLikeItsTwin(Shape shape) throws IOException {
        String twin = shape.name + "-twin";
        Path ofTwin = cluster.newDirectory("twin-");
        Path ofImported = cluster.newDirectory("imported-");
        Controllers controllers = release.controllers();
        release.apply(cronJob(twin, shape, ofTwin));
        release.apply(Command.run(cronJob(shape.name, shape, ofImported),
                List.of("kubectl", "exec", "--stdin", "-n", controllers.namespace(), controllers.leader(), "--",
                        "highlander", "import", "-"))
                .succeeded());
        controllers.awaitHealthy(shape.name);

        for (String name : List.of(twin, shape.name)) {
            kubectl("create job " + name + "-1 --from cronjob/" + name);
        }
        kubectl("wait --timeout=3m job/" + twin + "-1 --for=condition="
                + (shape.result.equals("Succeeded") ? "Complete" : "Failed"));
        kubectl("wait --timeout=3m wlc/" + shape.name + " --for=jsonpath={.status.lastResult}=" + shape.result);

        for (Path folder : List.of(ofTwin, ofImported)) {
            assertThat(Files.readAllLines(folder.resolve("steps"))).as("%s", folder)
                    .containsExactlyInAnyOrderElementsOf(shape.steps);
        }
    }

    private void kubectl(String line) {
        cluster.kubectl(line + " -n " + release.namespace());
    }

    private static String cronJob(String name, Shape shape, Path folder) {
        return """
                apiVersion: batch/v1
                kind: CronJob
                metadata: {name: %s}
                spec:
                  schedule: 0 0 29 2 *
                  jobTemplate: {spec: {%s template: {spec: {%s, terminationGracePeriodSeconds: 1, volumes: [{name: out, hostPath: {path: %s}}]}}}}
                """
                .formatted(name, shape.jobFields, shape.podFields, folder);
    }

    private static String pod(String restartPolicy, String initContainer, String script) {
        return "restartPolicy: %s, initContainers: [%s], containers: [%s]".formatted(restartPolicy, initContainer,
                container("work", script, ""));
    }

    private static String container(String name, String script, String fields) {
        return "{name: %1$s, %3$s image: 'busybox:1.36', volumeMounts: [{name: out, mountPath: /out}], command: [sh, -c, 'echo %1$s >>/out/steps; %2$s']}"
                .formatted(name, script, fields);
    }
}
