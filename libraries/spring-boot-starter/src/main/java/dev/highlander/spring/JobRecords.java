package dev.highlander.spring;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores numbers about a job that all replicas share, such as the time at which its latest run ended. Each number is
 * kept as the epoch of the lease {@code <job's lease>/<record>}, so it starts at 0 and only grows.
 */
record JobRecords(LeaseStore store, LeaseNames names, Duration timeout) {
    private static final Logger log = LoggerFactory.getLogger(JobRecords.class);

    long read(Job job, String record) throws InterruptedException {
        LeaseName lease = lease(job, record);
        return await(lease, store.read(lease));
    }

    /** Returns the value afterwards, which may be another replica's higher one. */
    long raise(Job job, String record, long value) throws InterruptedException {
        LeaseName lease = lease(job, record);
        return await(lease, store.advance(lease, new Epoch(value)));
    }

    /** Only logs a failure. */
    void raiseInBackground(Job job, String record, long value) {
        var ignored = store.advance(lease(job, record), new Epoch(value)).whenComplete((lease, failure) -> {
            if (failure != null) {
                log.warn("job={} record={} event=not-recorded", job.name(), record, failure);
            }
        });
    }

    private LeaseName lease(Job job, String record) {
        return LeaseName.of(names.job(job.name()) + "/" + record);
    }

    private long await(LeaseName lease, CompletionStage<Lease> response) throws InterruptedException {
        try {
            return response.toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS).epoch().value();
        } catch (ExecutionException | TimeoutException e) {
            throw new LeaseStoreException("lease " + lease + ": "
                    + (e.getCause() == null ? "no response within " + timeout : e.getCause().getMessage()), e);
        }
    }
}
