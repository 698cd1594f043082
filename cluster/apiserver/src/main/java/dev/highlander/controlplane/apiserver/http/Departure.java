package dev.highlander.controlplane.apiserver.http;

import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A one-time signal that the client has disconnected, with callbacks. For implementations of {@link Exchange}.
 * Thread-safe.
 */
public final class Departure {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);

    // Guarded by this: both fields. Actions run outside the lock.
    private List<Runnable> actions = List.of();
    private boolean gone;

    public Departure() {}

    /** Whether the client has disconnected. */
    public synchronized boolean happened() {
        return gone;
    }

    /** Runs the action when the client disconnects, or immediately if it already has. */
    public void then(Runnable action) {
        synchronized (this) {
            if (!gone) {
                if (actions.isEmpty()) {
                    actions = new ArrayList<>(2);
                }
                actions.add(action);
                return;
            }
        }
        run(action);
    }

    /** Signals the disconnect and runs the callbacks. Idempotent. */
    public void happen() {
        List<Runnable> due;
        synchronized (this) {
            if (gone) {
                return;
            }
            gone = true;
            due = actions;
            actions = List.of();
        }
        due.forEach(Departure::run);
    }

    private static void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            // A failing callback must not prevent the others from releasing their resources.
            LOG.warn("event=close-action-failed", e);
        }
    }
}
