package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;

/** Small workloads that every version understands, and the check that each way of installing must pass. */
final class Workloads {
    private static final String DAEMON = "image: 'busybox:1.36', terminationGracePeriod: 1s, script: {commands: ['exec sleep 100000']}";
    private static final String SERVER = "image: 'busybox:1.36', terminationGracePeriod: 1s, replicas: 1, healthCheckPath: /,"
            + " script: {commands: ['echo up >/tmp/index.html', 'exec httpd -f -p 8000 -h /tmp']},"
            + " ports: [{name: http, containerPort: 8000, servicePort: 80}]";
    private static final String PERSISTENT = DAEMON
            + ", replicas: 1, persistentVolumes: [{name: data, mountPath: /data, size: 10Mi}]";
    private static final String CRON_JOB = "image: 'busybox:1.36', schedule: '0 0 1 1 *', script: {commands: [date]}";

    private Workloads() {}

    /** A WorkloadProcess that runs until it is stopped. */
    static String process(String name) {
        return resource("WorkloadProcess", name, DAEMON);
    }

    /** A custom resource of each kind, named as {@link #names} says. The persistent set needs one volume. */
    static String resources(String prefix) {
        return process(prefix + "-process") + resource("WorkloadService", prefix + "-service", SERVER)
                + resource("WorkloadPersistent", prefix + "-set", PERSISTENT)
                + resource("WorkloadCronJob", prefix + "-cron", CRON_JOB);
    }

    /** The same as the {@code workloads} of a configuration file. */
    static String fileEntries(String prefix) {
        return """
                processes: [{name: %1$s-process, %2$s}]
                services: [{name: %1$s-service, %3$s}]
                persistentSets: [{name: %1$s-set, %4$s}]
                cronJobs: [{name: %1$s-cron, %5$s}]
                """.formatted(prefix, DAEMON, SERVER, PERSISTENT, CRON_JOB);
    }

    static String[] names(String... prefixes) {
        return Stream.of(prefixes)
                .flatMap(prefix -> Stream.of("-process", "-service", "-set", "-cron").map(prefix::concat))
                .toArray(String[]::new);
    }

    /**
     * All four kinds become healthy; the leader is replaced without a restart of their pods; its successor starts a new workload.
     */
    static void assertRunAcrossHandOver(Controllers controllers) {
        Cluster cluster = controllers.cluster();
        String namespace = controllers.workloadNamespace();
        cluster.addVolumes(1);
        cluster.apply(namespace, resources("first"));
        controllers.awaitHealthy(names("first"));
        Map<String, String> uids = cluster.workloadPodUids(namespace);
        controllers.assertNoCrashOrDenial();

        controllers.handOver();

        cluster.apply(namespace, process("second"));
        controllers.awaitHealthy("second");
        controllers.awaitHealthy(names("first"));
        assertThat(cluster.workloadPodUids(namespace)).containsAllEntriesOf(uids).containsKey("second-pod");
        controllers.assertNoCrashOrDenial();
    }

    /** A run that is asked for by hand is admitted and completes. */
    static void assertCronJobRuns(Controllers controllers, String name) {
        controllers.highlander("run " + name);
        Cluster.await("a completed run of " + name).until(() -> controllers.cluster().client().batch().v1().jobs()
                .inNamespace(controllers.workloadNamespace()).list().getItems().stream()
                .anyMatch(job -> Cluster.name(job).startsWith(name) && job.getStatus().getCompletionTime() != null));
        controllers.assertNoCrashOrDenial();
    }

    private static String resource(String kind, String name, String spec) {
        return """
                ---
                apiVersion: highlander.plexobject.io/v1
                kind: %s
                metadata: {name: %s}
                spec: {%s}
                """.formatted(kind, name, spec);
    }
}
