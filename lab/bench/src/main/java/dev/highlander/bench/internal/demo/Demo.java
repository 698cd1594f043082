package dev.highlander.bench.internal.demo;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.failover.FailoverRun;
import dev.highlander.bench.shards.faults.ShardFault;
import dev.highlander.bench.shards.faults.ShardFaultOptions;
import dev.highlander.bench.shards.faults.ShardFaultReport;
import dev.highlander.bench.shards.faults.ShardFaultSuite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The systems that {@code highlander demo} shows. */
enum Demo {
    SINGLETON, GUARD, RAFT, SHARDS, CONTROL_PLANE;

    /** Its name on the command line. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** How many external stores the system can use at once. */
    int maxStores() {
        return switch (this) {
            case GUARD, RAFT, SHARDS -> 0;
            case SINGLETON -> 1;
            case CONTROL_PLANE -> 2;
        };
    }

    /** Runs it; {@link DemoRun#passed} then has the result. */
    void run(DemoRun run, Set<StoreKind> stores) throws IOException, ElectionException, InterruptedException {
        switch (this) {
            case SINGLETON -> new ControllerDemo(run).onStore(stores);
            case GUARD -> run.checkNoOverlap(FailoverRun.demonstrate(run.folder, run.time, run::say));
            case RAFT -> new ControllerDemo(run).onRaft();
            case SHARDS -> shards(run);
            case CONTROL_PLANE -> new ControlPlaneDemo(run).run(stores);
        }
    }

    private static void shards(DemoRun run) throws IOException, ElectionException, InterruptedException {
        ShardFaultOptions options = new ShardFaultOptions(List.of(ShardFault.PAUSE, ShardFault.MANAGER_TRANSFER), 3,
                Duration.ofSeconds(5), 200, 20);
        run.say("dividing %s ConfigMaps, of which %s change each second, with a lease of %s s"
                .formatted(options.objects(), options.changes(), options.lease().toSeconds()));
        List<String> faults = options.faults().stream().map(ShardFault::title).toList();
        ShardFaultReport report = new ShardFaultSuite(options, run.folder, run.time,
                line -> run.say(faults.contains(line) ? "FAULT: " + line : line.strip())).run();
        for (ShardFaultReport.Row row : report.rows()) {
            row.violations().forEach(run::say);
            run.check(row.violations().isEmpty(),
                    "%s: %s objects processed, %s lost or with two owners"
                            .formatted(row.fault().id(), row.effects(), row.violations().size()));
        }
    }
}
