package dev.highlander.spring;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.internal.StoreProbe;
import dev.highlander.ownership.redis.RedisLeaseStore;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the health of the store and the jobs. A replica does not need to be the leader to be healthy. The class does
 * not use Spring Boot's health API, whose package differs between Boot 3 and 4.
 */
record StoreCheck(LeaseStore store, LeaseNames names, Duration ttl, Jobs jobs, RunWatch runs, BlockedJobs blocked,
        @Nullable Leadership leadership) {
    private static final int TIMEOUT_SECONDS = 3;

    /**
     * The outcome.
     *
     * @param status {@code UP}; {@code DOWN} if the store cannot be used; {@code WAITING} while it grants nothing after a restart or a
     *            failover; {@code BLOCKED} while a job fails to start or is being repeated; or {@code OVERDUE} while a run takes too long.
     *            Boot leaves the last three out of the overall status, so they get no replica restarted
     */
    record Result(String status, Map<String, Object> details) {}

    /** The leader's lease, and the response to the probe's acquisition, if one was tried. */
    private record Observed(Lease leader, @Nullable LeaseAnswer probe) {}

    Result run() {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("store", store.getClass().getSimpleName());
        Map<String, Duration> overdue = runs.overdue();
        overdue.forEach((job, running) -> details.put("overdue." + job, running.toString()));
        Map<String, String> failing = blocked.reasons();
        failing.forEach((job, reason) -> details.put("blocked." + job, reason));
        try {
            Observed observed = observe().toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            Lease lease = observed.leader();
            if (leadership != null) {
                details.put("leader", leadership.isLeader());
                HolderId holder = lease.holder();
                if (holder != null) {
                    details.put("holder", holder.name());
                    details.put("epoch", lease.epoch().value());
                }
            }
            if (observed.probe() instanceof LeaseAnswer.Held(Lease refused)
                    && Stream.of(FailoverWait.Cause.values()).anyMatch(cause -> cause.delays(refused))) {
                details.put("waiting", refused.remaining() + " after a " + refused.successor());
                return new Result("WAITING", details);
            }
            if (!failing.isEmpty()) {
                return new Result("BLOCKED", details);
            }
            return new Result(overdue.isEmpty() ? "UP" : "OVERDUE", details);
        } catch (ExecutionException e) {
            details.put("error", String.valueOf(e.getCause()));
        } catch (TimeoutException e) {
            details.put("error", "no response within " + TIMEOUT_SECONDS + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            details.put("error", "the check was interrupted");
        }
        return new Result("DOWN", details);
    }

    /** A server that is read-only or out of memory still responds to reads, so this writes too. */
    private CompletionStage<Observed> observe() {
        CompletionStage<Lease> leader = store.read(LeaseName.of(names.leader()));
        if (jobs.all().isEmpty() && !(store instanceof JdbcLeaseStore || store instanceof RedisLeaseStore)) {
            // On Kubernetes, such an application may have the rights to no Lease but the leader's.
            return leader.thenApply(lease -> new Observed(lease, null));
        }
        return leader.thenCombine(StoreProbe.takeAndRelease(store, names.probe(), ttl), Observed::new);
    }
}
