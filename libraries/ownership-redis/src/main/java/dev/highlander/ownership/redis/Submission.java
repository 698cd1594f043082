package dev.highlander.ownership.redis;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Collects the responses to one submitted batch of lease requests. The batch may be split over several script calls,
 * and fails if any of them fails.
 */
final class Submission {
    final List<LeaseRequest> batch;
    /** When the batch times out, by the time source. */
    final long deadline;

    // Each element is written by one call, before it counts down.
    private final LeaseAnswer[] answers;
    private final AtomicInteger missing;
    private final CompletableFuture<List<LeaseAnswer>> result = new CompletableFuture<>();

    Submission(List<LeaseRequest> batch, long deadline) {
        this.batch = batch;
        this.deadline = deadline;
        answers = new LeaseAnswer[batch.size()];
        missing = new AtomicInteger(batch.size());
    }

    CompletionStage<List<LeaseAnswer>> result() {
        return result;
    }

    boolean isDone() {
        return result.isDone();
    }

    /** Whether the batch has any request other than a renewal, and so should be sent without delay. */
    boolean isUrgent() {
        for (LeaseRequest request : batch) {
            if (!(request instanceof LeaseRequest.Renew)) {
                return true;
            }
        }
        return false;
    }

    void answered(int index, LeaseAnswer answer) {
        answers[index] = answer;
        if (missing.decrementAndGet() == 0) {
            result.complete(Arrays.asList(answers));
        }
    }

    void failed(LeaseStoreException failure) {
        result.completeExceptionally(failure);
    }
}
