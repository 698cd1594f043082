package dev.highlander.e2e;

import dev.highlander.testsupport.attempts.AttemptTable;
import dev.highlander.testsupport.attempts.AttemptTable.Ending;
import dev.highlander.testsupport.attempts.AttemptTable.Kind;
import java.io.IOException;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/** The rows of processes and cron jobs in the {@link AttemptTable}, on a real kubelet. */
@ExtendWith(EndToEnd.class)
class AttemptsTest extends AttemptTable {
    private final Cluster cluster;
    private final Release release;

    AttemptsTest(Cluster cluster) throws IOException {
        super(cluster.newDirectory("attempts-"));
        this.cluster = cluster;
        this.release = Release.shared(cluster);
    }

    @TestFactory
    Stream<DynamicTest> processes() {
        return rows(Kind.Process, false, EnumSet.allOf(Ending.class));
    }

    @TestFactory
    Stream<DynamicTest> guardedProcesses() {
        return rows(Kind.Process, true, EnumSet.allOf(Ending.class));
    }

    @TestFactory
    Stream<DynamicTest> cronJobs() {
        return rows(Kind.CronJob, false, EnumSet.allOf(Ending.class));
    }

    @TestFactory
    Stream<DynamicTest> guardedCronJobs() {
        return rows(Kind.CronJob, true, EnumSet.allOf(Ending.class));
    }

    @AfterEach
    void noRequestWasDenied() {
        release.controllers().assertNoCrashOrDenial();
    }

    @Override
    protected void create(String manifest) {
        release.apply(manifest);
    }

    @Override
    protected void delete(String manifest) {
        cluster.client().resource(manifest).inNamespace(release.namespace()).delete();
    }

    @Override
    protected void deletePods(String workload) {
        cluster.client().pods().inNamespace(release.namespace()).withLabel("app", workload).delete();
    }

    @Override
    protected void highlander(String command, String workload) {
        release.controllers().highlander(command + " " + workload);
    }

    @Override
    protected String get(String path) {
        return release.controllers().get(path);
    }
}
