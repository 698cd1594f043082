package dev.highlander.reconcile;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.ProgramRef;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.internal.Rejections;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event recorder: writes the Kubernetes Events that {@code kubectl describe} shows for an object.
 *
 * <p>Recording never blocks or fails. Occurrences go into a bounded queue, and one thread writes them. A repeated
 * occurrence updates {@code count} and {@code lastTimestamp} of the existing Event. Delivery is best effort: if the
 * queue is full or the API server rejects the write, the occurrence is dropped and counted.
 */
public final class Events implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Events.class);
    private static final int QUEUE = 4096;
    private static final int LONGEST_MESSAGE = 1024;
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);
    private static final DateTimeFormatter SECONDS = DateTimeFormatter
            .ofPattern("yyyy-MM-dd'T'HH:mm:ss'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final KubernetesClient client;
    private final String component;
    private final @Nullable String host;
    private final InstantSource clock;
    private final TimeSource time;
    private final BlockingQueue<Recorded> queue = new ArrayBlockingQueue<>(QUEUE);
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Thread writer;
    /** Used by the writer thread alone. */
    private final EventCorrelator correlator = new EventCorrelator();
    /** Used by the writer thread alone. */
    private boolean failing;
    /** The newest Event's name suffix, in nanoseconds since the epoch. Used only by the writer thread. */
    private long lastStamp;

    /** The severity. */
    public enum Type {
        /** Normal operation. */
        NORMAL("Normal"),
        /** A possible problem. */
        WARNING("Warning");

        private final String text;

        Type(String text) {
            this.text = text;
        }
    }

    private record Recorded(ObjectReference involved, Map<String, String> annotations, Type type, String reason,
            String message, Instant at) {}

    /**
     * Starts the writer thread.
     *
     * @param component the reporting component, for example {@code default-scheduler}
     * @param host the node that the component runs on, or null if irrelevant
     * @param clock the wall clock for timestamps
     * @param time the monotonic clock for rate limiting
     */
    public Events(KubernetesClient client, String component, @Nullable String host, InstantSource clock,
            TimeSource time) {
        this.client = client;
        this.component = component;
        this.host = host;
        this.clock = clock;
        this.time = time;
        this.writer = Thread.ofVirtual().name("events-" + component).start(this::write);
    }

    /** Records an event of type {@link Type#NORMAL}. */
    public void normal(HasMetadata involved, String reason, String message) {
        record(involved, null, Type.NORMAL, reason, message);
    }

    /** Records an event of type {@link Type#WARNING}. */
    public void warning(HasMetadata involved, String reason, String message) {
        record(involved, null, Type.WARNING, reason, message);
    }

    /**
     * Records an event. One about a host program carries its {@link ProgramRef}.
     *
     * @param fieldPath names a part of the object, such as a container; null for the whole
     */
    public void record(HasMetadata involved, @Nullable String fieldPath, Type type, String reason, String message) {
        ObjectReference reference = reference(involved);
        reference.setFieldPath(fieldPath);
        enqueue(reference, ProgramRef.eventAnnotations(involved), type, reason, message);
    }

    /**
     * Records an event about an object of which only a reference is at hand.
     *
     * @param involved the object; its {@code fieldPath} may name a part, such as a container
     * @param reason a machine-readable reason in UpperCamelCase
     * @param message a human-readable message, truncated to 1024 characters
     */
    public void record(ObjectReference involved, Type type, String reason, String message) {
        enqueue(involved, Map.of(), type, reason, message);
    }

    private void enqueue(ObjectReference involved, Map<String, String> annotations, Type type, String reason,
            String message) {
        String cut = message.length() > LONGEST_MESSAGE ? message.substring(0, LONGEST_MESSAGE - 3) + "..." : message;
        Recorded recorded = new Recorded(involved, annotations, type, reason, cut, clock.instant());
        if (closed.get() || !queue.offer(recorded)) {
            dropped.incrementAndGet();
        }
    }

    /** Returns a reference for an Event's {@code involvedObject}. */
    public static ObjectReference reference(HasMetadata object) {
        return new ObjectReferenceBuilder().withApiVersion(object.getApiVersion()).withKind(object.getKind())
                .withNamespace(object.getMetadata().getNamespace()).withName(object.getMetadata().getName())
                .withUid(object.getMetadata().getUid()).withResourceVersion(object.getMetadata().getResourceVersion())
                .build();
    }

    /** Returns the total number of events that were recorded but not written. */
    public long dropped() {
        return dropped.get();
    }

    /** Flushes the queue for at most two seconds, then stops. Idempotent. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        try {
            // A sentinel that wakes the writer, so that it notices the close.
            queue.offer(new Recorded(new ObjectReference(), Map.of(), Type.NORMAL, "", "", Instant.EPOCH));
            if (!writer.join(FLUSH_TIMEOUT)) {
                writer.interrupt();
            }
        } catch (InterruptedException ignored) {
            writer.interrupt();
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        try {
            while (!closed.get() || !queue.isEmpty()) {
                Recorded next = queue.take();
                if (!next.reason.isEmpty()) {
                    write(next);
                }
            }
        } catch (InterruptedException ignored) {
            // Only close() interrupts, after the flush timeout.
            dropped.addAndGet(queue.size());
        }
    }

    private void write(Recorded recorded) {
        ObjectReference involved = recorded.involved;
        NamespacedName name = NamespacedName.of(requireNonNullElse(involved.getNamespace(), ""), involved.getName());
        EventCorrelator.Occurrence occurrence = new EventCorrelator.Occurrence(
                requireNonNullElse(involved.getUid(), "") + requireNonNullElse(involved.getFieldPath(), ""), name,
                requireNonNullElse(involved.getKind(), ""), recorded.type.text, recorded.reason, recorded.message);
        try {
            switch (correlator.decide(occurrence, time.nanos())) {
                case EventCorrelator.Decision.Create() -> create(occurrence, recorded);
                case EventCorrelator.Decision.Count(String event, int count) ->
                    count(occurrence, recorded, event, count);
                case EventCorrelator.Decision.Drop() -> dropped.incrementAndGet();
            }
            failing = false;
        } catch (RuntimeException e) {
            dropped.incrementAndGet();
            if (closed.get() && Thread.currentThread().isInterrupted()) {
                log.debug("events component={} closed during a write: {}", component, e.toString());
            } else if (!failing && !Rejections.isNamespaceTerminating(e)) {
                failing = true;
                log.warn("events component={} cannot be written, dropping until they can: {}", component,
                        MissingPermission.explain(e.toString()));
            }
        }
    }

    private void create(EventCorrelator.Occurrence occurrence, Recorded recorded) {
        String now = SECONDS.format(recorded.at);
        ObjectReference involved = recorded.involved;
        // As in Kubernetes, names sort by time, so lists are in order even though timestamps are coarse.
        lastStamp = Math.max(lastStamp + 1, ChronoUnit.NANOS.between(Instant.EPOCH, recorded.at));
        String suffix = Long.toHexString(lastStamp);
        Event event = new EventBuilder().withNewMetadata().withNamespace(namespace(involved))
                .withName(involved.getName() + "." + suffix).withAnnotations(recorded.annotations).endMetadata()
                .withInvolvedObject(involved)
                .withType(recorded.type.text)
                .withReason(recorded.reason).withMessage(recorded.message).withNewSource().withComponent(component)
                .withHost(host)
                .endSource().withReportingComponent(component).withReportingInstance(requireNonNullElse(host, ""))
                .withFirstTimestamp(now).withLastTimestamp(now).withCount(1).build();
        try {
            // A raw request avoids deserializing the unused response.
            client.raw("/api/v1/namespaces/" + namespace(involved) + "/events", "POST", event);
        } catch (KubernetesClientException e) {
            if (e.getStatus() != null && "AlreadyExists".equals(e.getStatus().getReason())) {
                create(occurrence, recorded); // Another recorder has read the same time, so take the next name.
                return;
            }
            // A terminating or deleted namespace rejects new Events. That is expected.
            if ((e.getCode() == 403 && MissingPermission.in(e).isEmpty()) || e.getCode() == 404) {
                dropped.incrementAndGet();
                return;
            }
            throw e;
        }
        correlator.stored(occurrence, event.getMetadata().getName(), 1, time.nanos());
    }

    private void count(EventCorrelator.Occurrence occurrence, Recorded recorded, String event, int count) {
        String patch = "{\"count\":" + count + ",\"lastTimestamp\":\"" + SECONDS.format(recorded.at) + "\"}";
        try {
            // Given only a name, the client would GET the Event first, which a node is not allowed to do.
            client.v1().events().inNamespace(namespace(recorded.involved))
                    .resource(new EventBuilder().withNewMetadata().withName(event).endMetadata().build())
                    .patch(PatchContext.of(PatchType.JSON_MERGE), patch);
            correlator.stored(occurrence, event, count, time.nanos());
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
            correlator.lost(occurrence);
            create(occurrence, recorded);
        }
    }

    /** Events of cluster-scoped objects go into {@code default}, as in Kubernetes. */
    private static String namespace(ObjectReference involved) {
        String namespace = involved.getNamespace();
        return namespace == null || namespace.isEmpty() ? "default" : namespace;
    }
}
