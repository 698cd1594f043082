package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import dev.highlander.controlplane.node.runtime.PodUid;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches Docker's event stream for our containers, and notifies the listener and waiting threads. */
final class EngineEvents implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EngineEvents.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final DockerClient engine;
    private final String owner;
    private final Consumer<PodUid> listener;
    private final Thread thread;
    /** Guarded by this. */
    private long count;
    private volatile @Nullable Listening listening;

    EngineEvents(DockerClient engine, String owner, Consumer<PodUid> listener) {
        this.engine = engine;
        this.owner = owner;
        this.listener = listener;
        this.thread = Thread.ofVirtual().name("node-docker-events").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** How many events there have been. */
    synchronized long count() {
        return count;
    }

    /**
     * Waits until the event count exceeds {@code seen}, or the timeout. It may return early; callers recheck the state.
     */
    @SuppressWarnings("WaitNotInLoop")
    synchronized void await(long seen, Duration timeout) throws InterruptedException {
        if (count <= seen && timeout.toMillis() > 0) {
            wait(timeout.toMillis());
        }
    }

    private synchronized void announce() {
        count++;
        notifyAll();
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            try (Listening current = new Listening()) {
                listening = current;
                engine.eventsCmd().withLabelFilter(Map.of(Labels.OWNER, owner)).withEventTypeFilter(EventType.CONTAINER)
                        .exec(current);
                current.awaitCompletion();
                TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            } catch (InterruptedException _) {
                return;
            } catch (IOException | RuntimeException e) {
                if (Thread.currentThread().isInterrupted()) {
                    log.debug("closed while watching the engine's events: {}", e.toString());
                    return;
                }
                log.warn("cannot watch the engine's events: {}", e.toString());
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        Listening current = listening;
        if (current != null) {
            try {
                current.close();
            } catch (IOException e) {
                log.debug("the engine's events do not end cleanly", e);
            }
        }
    }

    private final class Listening extends ResultCallback.Adapter<Event> {
        @Override
        public void onNext(Event event) {
            String action = String.valueOf(event.getAction());
            // Ignore exec events: each exec probe causes several.
            if (action.startsWith("exec_") || event.getActor() == null || event.getActor().getAttributes() == null) {
                return;
            }
            announce();
            String pod = event.getActor().getAttributes().get(Labels.POD);
            if (pod != null) {
                listener.accept(new PodUid(pod));
            }
        }
    }
}
