package dev.highlander.controlplane.apiserver.fairness;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the bytes of request bodies in flight, for all clients together. Thread-safe.
 *
 * <ol>
 *   <li>A body counts as it arrives, and is rejected with 429 when too much is held. It cannot wait here: unread data would fill the window
 *       of its HTTP/2 connection and stall the requests that were admitted.
 *   <li>A complete body waits for its turn to be processed, which takes several times its size.
 * </ol>
 *
 * <p>Small bodies, such as leases and status, never count.
 */
public final class BodyBudget {
    private static final int SMALL = 16 << 10;
    private static final int PROCESSED_PART = 6;
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(30);

    private final Semaphore held;
    private final Semaphore processed;
    private final int mostProcessed;

    /**
     * Creates a budget.
     *
     * @param bytes the limit on buffered bytes; a sixth of it may be processed concurrently
     */
    public BodyBudget(int bytes) {
        held = new Semaphore(bytes);
        mostProcessed = bytes / PROCESSED_PART;
        processed = new Semaphore(mostProcessed, true);
    }

    /** Returns the meter for one request, to be used on its thread and closed after the response. */
    public Share share() {
        return new Share();
    }

    /** One request's reservation in the budget. */
    public final class Share implements Exchange.BodyMeter, AutoCloseable {
        private int heldBytes;
        private int processedBytes;

        private Share() {}

        @Override
        public void growing(int bytes) {
            if (bytes > SMALL && bytes > heldBytes) {
                if (!held.tryAcquire(bytes - heldBytes)) {
                    throw tooMany();
                }
                heldBytes = bytes;
            }
        }

        @Override
        public void complete(int bytes) {
            if (bytes <= SMALL || processedBytes > 0) {
                return;
            }
            int needed = Math.min(bytes, mostProcessed);
            try {
                if (!processed.tryAcquire(needed, LONGEST_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
                    throw tooMany();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw tooMany();
            }
            processedBytes = needed;
        }

        private static StatusException tooMany() {
            return ApiStatus.tooManyRequests("too many bytes of requests are in flight, please try again later", 1);
        }

        @Override
        public void close() {
            if (heldBytes > 0 || processedBytes > 0) {
                held.release(heldBytes);
                processed.release(processedBytes);
                heldBytes = 0;
                processedBytes = 0;
            }
        }
    }
}
