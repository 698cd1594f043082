package dev.highlander.spring;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The health check, apart from Boot's health API, whose package differs between 3 and 4. A replica that does not lead is healthy. */
record StoreCheck(LeaseStore store, LeaseNames names, RunWatch runs, @Nullable Leadership leadership) {
    private static final int TIMEOUT_SECONDS = 3;

    /**
     * The outcome.
     *
     * @param status {@code UP}, {@code DOWN} if the store does not respond, or {@code OVERDUE} while a run takes too long. Boot leaves an
     *            unknown status out of the overall one, so a slow job gets no replica restarted
     */
    record Result(String status, Map<String, Object> details) {}

    Result run() {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("store", store.getClass().getSimpleName());
        Map<String, Duration> overdue = runs.overdue();
        overdue.forEach((job, running) -> details.put("overdue." + job, running.toString()));
        try {
            Lease lease = store.read(LeaseName.of(names.leader())).toCompletableFuture().get(TIMEOUT_SECONDS,
                    TimeUnit.SECONDS);
            if (leadership != null) {
                details.put("leader", leadership.isLeader());
                HolderId holder = lease.holder();
                if (holder != null) {
                    details.put("holder", holder.name());
                    details.put("epoch", lease.epoch().value());
                }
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
}
