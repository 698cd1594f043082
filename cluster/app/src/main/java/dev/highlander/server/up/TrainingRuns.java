package dev.highlander.server.up;

import dev.highlander.app.cli.Output;
import dev.highlander.host.HostProgram;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Runs a host program's cron job a few times for {@code up --train}, so that the start-up cache covers a run from its start to its pruning. */
record TrainingRuns(KubernetesClient client, String namespace, TimeSource time) {
    private static final int RUNS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final String JOB = """
            apiVersion: highlander.plexobject.io/v1
            kind: WorkloadCronJob
            metadata: {name: training}
            spec:
              schedule: "@every 1s"
              successfulJobsHistoryLimit: 1
              script: {commands: [date]}
            """;

    /** Does nothing on a machine that cannot run host programs. */
    void run(Output output) throws InterruptedException {
        if (client.nodes().withLabel(HostProgram.NODE_LABEL).list().getItems().isEmpty()) {
            return;
        }
        HasMetadata job = client.resource(JOB).inNamespace(namespace).create();
        Set<String> succeeded = new HashSet<>();
        long began = time.nanos();
        while (succeeded.size() < RUNS && time.since(began).compareTo(TIMEOUT) < 0) {
            Thread.sleep(POLL);
            for (Pod pod : client.pods().inNamespace(namespace).withLabel(Marks.APP, job.getMetadata().getName())
                    .withField("status.phase", "Succeeded").list().getItems()) {
                succeeded.add(pod.getMetadata().getUid());
            }
        }
        client.resource(job).delete();
        output.line("training: " + succeeded.size() + " runs have succeeded");
    }
}
