package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.conformance.FaultInjector.Fault;
import dev.highlander.controlplane.conformance.SingletonTenant.Leader;
import dev.highlander.controlplane.conformance.SingletonTenant.Source;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Injects each fault at each write of a rollout, and lets the next leader finish. A singleton must never have two pods,
 * nothing may leak, and the desired state must be reached. Several tenants with identical workload names run
 * concurrently in one cluster.
 */
@ExtendWith(SharedCluster.class)
@Timeout(300)
@Tag("long")
class SingletonFaultsTest {
    private static final int TENANTS = 8;
    private static final BlockingQueue<SingletonTenant> IDLE = new ArrayBlockingQueue<>(TENANTS);
    private static final AtomicInteger NUMBER = new AtomicInteger();
    @SuppressWarnings("NullAway.Init") // initialized during setup
    private static SystemTime time;
    @SuppressWarnings("NullAway.Init") // initialized during setup
    private static ExecutorService lives;
    @SuppressWarnings("NullAway.Init") // initialized during setup
    private static PodOverlapDetector witness;
    @SuppressWarnings("NullAway.Init") // initialized during setup
    private static SingletonView view;

    @BeforeAll
    static void prepare(SimulatedCluster cluster) {
        IDLE.clear();
        time = new SystemTime("singleton-faults");
        lives = Executors.newVirtualThreadPerTaskExecutor();
        CustomResources.definitions().forEach(definition -> cluster.client().resource(definition).createOr(_ -> null));
        witness = new PodOverlapDetector(cluster.client());
        view = new SingletonView(cluster.client());
        for (int i = 0; i < TENANTS; i++) {
            IDLE.add(tenant(cluster));
        }
    }

    private static SingletonTenant tenant(SimulatedCluster cluster) {
        return new SingletonTenant(cluster, view, time, "tenant-" + NUMBER.incrementAndGet());
    }

    @AfterAll
    static void end(SimulatedCluster cluster) {
        lives.shutdownNow();
        witness.close();
        view.close();
        CustomResources.definitions().forEach(definition -> cluster.client().resource(definition).delete());
        time.close();
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderMayFailAtAnyWriteOf(RollOut rollOut, SimulatedCluster cluster) throws Exception {
        AtomicInteger faults = new AtomicInteger();
        List<Future<?>> successions = new ArrayList<>();
        for (WorkloadKind kind : WorkloadKind.values()) {
            for (Source source : Source.values()) {
                successions.add(lives.submit(() -> {
                    SingletonTenant tenant = IDLE.take();
                    SingletonTenant next = null;
                    try {
                        new Succession(tenant, rollOut, kind, source, faults).run();
                        next = tenant;
                    } finally {
                        // After a failure the tenant's state is unknown, so replace it.
                        IDLE.add(next == null ? tenant(cluster) : next);
                    }
                    return null;
                }));
            }
        }
        List<String> failures = new ArrayList<>();
        for (Future<?> succession : successions) {
            try {
                succession.get();
            } catch (ExecutionException e) {
                failures.add(String.valueOf(e.getMessage()));
            }
        }
        assertThat(failures).isEmpty();
        assertThat(faults.get()).as("places at which a leader failed").isGreaterThan(15);
    }

    /**
     * Uses all faults only where a second pod would do most harm. {@code -Dfaults=all} uses them everywhere and takes
     * three times as long. A delayed write also covers a crash before that write.
     */
    private static List<Fault> faults(WorkloadKind kind, Source source) {
        boolean file = source == Source.FILE;
        if ("all".equals(System.getProperty("faults"))) {
            return List.of(Fault.values());
        }
        if (kind == WorkloadKind.PROCESS && file) {
            return List.of(Fault.DIES_AFTER, Fault.REPLY_LOST, Fault.ARRIVES_LATE);
        }
        return kind == WorkloadKind.PROCESS || file ? List.of(Fault.ARRIVES_LATE) : List.of(Fault.REPLY_LOST);
    }

    /** Successive leaders of a tenant, each failing at a different write of the same rollout. */
    private static final class Succession {
        private static final String DELETE = "DELETE ";

        private final SingletonTenant tenant;
        private final RollOut rollOut;
        private final WorkloadKind kind;
        private final Source source;
        private final AtomicInteger faults;
        private Leader leader;

        Succession(SingletonTenant tenant, RollOut rollOut, WorkloadKind kind, Source source, AtomicInteger faults) {
            this.tenant = tenant;
            this.rollOut = rollOut;
            this.kind = kind;
            this.source = source;
            this.faults = faults;
            this.leader = tenant.lead(kind, source, rollOut.before);
        }

        void run() {
            try {
                for (Fault fault : faults(kind, source)) {
                    int write = 1;
                    while (fail(fault, write)) {
                        write++;
                        faults.incrementAndGet();
                    }
                }
                leader.want(List.of());
                leader.settles(List.of(), false, "the end, after " + rollOut + " of a " + kind + " from " + source);
            } finally {
                leader.close();
            }
        }

        /** Injects the fault, and returns whether the rollout reached that write. */
        private boolean fail(Fault fault, int write) {
            String what = rollOut + " of a " + kind + " from " + source + ", " + fault + " write " + write;
            FaultInjector wire = leader.wire();
            leader.want(rollOut.before);
            leader.settles(rollOut.before, false, what + ": before it");
            wire.breakAt(write, fault);
            leader.want(rollOut.after);
            leader.settles(rollOut.after, fault.ends(), what);
            boolean broke = wire.broke();
            String place = wire.place();
            String where = what + " (" + place + ")";
            wire.stopFaults();
            if (broke && fault.ends()) {
                succeed(fault, place, where);
            }
            assertThat(witness.violations(tenant.singleton(kind))).as(where).isEmpty();
            return broke;
        }

        private void succeed(Fault fault, String place, String where) {
            try (Leader gone = leader) {
                leader = tenant.lead(kind, source, rollOut.after);
                leader.settles(rollOut.after, false, where + ": the next leader");
                if (fault == Fault.ARRIVES_LATE) {
                    // The new leader handles the record last, after the workload's objects have converged.
                    if (place.startsWith(DELETE) && place.contains("/workloadrecords/")) {
                        tenant.awaitTakenOver(place.substring(DELETE.length()));
                    }
                    assertThat(gone.wire().release()).as(where + ": is refused").isBetween(400, 499);
                    leader.settles(rollOut.after, false, where + ": after it arrived");
                }
            }
        }
    }
}
