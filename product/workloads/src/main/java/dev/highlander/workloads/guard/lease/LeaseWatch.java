package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.base.objects.MarkedObject;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Watches guards' Leases, by {@code namespace/name}: in the whole cluster, or in single namespaces for a controller whose rights may end there. Nothing
 * waits for it: a namespace whose Leases it may not list stays empty.
 *
 * <p>Leases name no tenant, so no selector can leave out other people's. Of those that nobody needs each watch keeps the latest, whose pods may be about to
 * arrive. Thread-safe.
 */
public final class LeaseWatch implements AutoCloseable {
    private static final List<Field> BY_OTHERS = List.of(Field.SWITCHOVER, Field.WITNESS_OFFERS, Field.FORCE_FAILOVER,
            Field.PAUSED);
    private static final int MAX_FOREIGN = 1_000;
    /** The controller may lack the right to list some of its objects. */
    private static final int KNOWN_SECONDS = 10;
    private static final String ALL_NAMESPACES = "";

    private final KubernetesClient client;
    private final Predicate<String> own;
    private final CompletableFuture<?> ownKnown;
    private final TimeSource time;
    private final boolean everyNamespace;
    /** By namespace. Written under this object's lock. */
    private final Map<String, Watch> watches = new ConcurrentHashMap<>();
    /** What the informers hold, parsed and with the time of arrival. */
    private final Map<String, Seen> leases = new ConcurrentHashMap<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    /** Held while listeners are told, so that each gets a Lease's versions in order. */
    private final Object delivery = new Object();
    /** Guarded by this. */
    private boolean closed;

    /**
     * A version of a Lease.
     *
     * @param at when the last change arrived, by {@link TimeSource#nanos}; what others than the holder write does not count
     */
    public record Seen(LeaseRecord record, long at) {}

    /** Told of changes on the watch's thread; must not block. */
    public interface Listener {
        /**
         * A Lease has changed.
         *
         * @param record empty if it was deleted
         * @param renewal whether nothing but its renewal time has
         */
        void changed(String lease, Optional<LeaseRecord> record, boolean renewal);

        /** Whether a Lease must be kept although it is not the tenant's, judged by its name and the texts in which it names witnesses. */
        default boolean needs(String lease, List<String> witnesses) {
            return false;
        }
    }

    /** Keeps every Lease, with one watch of the whole cluster. Makes no request before {@link #start}. */
    public LeaseWatch(KubernetesClient client, TimeSource time) {
        this(client, time, _ -> true, CompletableFuture.completedFuture(null), true);
    }

    /**
     * Keeps the tenant's Leases.
     *
     * @param own tells them by {@code namespace/name}; must not block
     * @param ownKnown completes when it can; the first list waits a while for that
     */
    public LeaseWatch(KubernetesClient client, TimeSource time, Predicate<String> own, CompletableFuture<?> ownKnown) {
        this(client, time, own, ownKnown, false);
    }

    private LeaseWatch(KubernetesClient client, TimeSource time, Predicate<String> own, CompletableFuture<?> ownKnown,
            boolean everyNamespace) {
        this.everyNamespace = everyNamespace;
        this.own = own;
        this.ownKnown = ownKnown;
        this.client = client;
        this.time = time;
    }

    /** Starts watching the whole cluster, unless that was started before or this is closed. */
    public void start() {
        start(ALL_NAMESPACES);
    }

    /** Starts watching a namespace, unless a watch covers it already or this is closed. If this keeps every Lease, it starts the cluster-wide watch. */
    public synchronized void start(String namespace) {
        if (!closed && !watches.containsKey(ALL_NAMESPACES)) {
            watches.computeIfAbsent(everyNamespace ? ALL_NAMESPACES : namespace, Watch::new).users++;
        }
    }

    /**
     * Undoes one {@link #start(String)}, and ends the watches that have neither a user nor a Lease, such as those of deleted namespaces. While a Lease is
     * left, a witness must see its later versions.
     */
    public synchronized void release(String namespace) {
        Watch released = watches.get(namespace);
        if (released == null || watches.containsKey(ALL_NAMESPACES)) {
            return;
        }
        released.users--;
        for (Watch watch : List.copyOf(watches.values())) {
            if (watch.users == 0 && watch.informer.list().isEmpty()) {
                watches.remove(watch.namespace);
                watch.informers.close();
            }
        }
    }

    /** False from each {@link #start} until its first list has arrived. */
    public boolean synced() {
        return watches.values().stream().allMatch(watch -> watch.informers.synced());
    }

    /** The same for one namespace. */
    public boolean synced(String namespace) {
        Watch watch = watches.get(watches.containsKey(namespace) ? namespace : ALL_NAMESPACES);
        return watch == null || watch.informers.synced();
    }

    /** Waits up to a timeout for the first list of each watch, and returns whether all have arrived. */
    public boolean awaitSync(Duration timeout) throws InterruptedException {
        for (Watch watch : watches.values()) {
            if (!watch.informers.awaitSync(timeout)) {
                return false;
            }
        }
        return true;
    }

    /** The newest version that has arrived. */
    public Optional<Seen> latest(String lease) {
        return Optional.ofNullable(leases.get(lease));
    }

    /** The newest version of each Lease, by {@code namespace/name}. The map follows the watch. */
    public Map<String, Seen> all() {
        return Collections.unmodifiableMap(leases);
    }

    /** Adds a listener. */
    public void subscribe(Listener listener) {
        listeners.add(listener);
    }

    /** Adds a listener, and first tells it of every Lease that has arrived. */
    public void subscribeAndReplay(Listener listener) {
        synchronized (delivery) {
            leases.forEach((lease, seen) -> listener.changed(lease, Optional.of(seen.record), false));
            listeners.add(listener);
        }
    }

    /** Removes a listener. */
    public void unsubscribe(Listener listener) {
        listeners.remove(listener);
    }

    @Override
    public synchronized void close() {
        closed = true;
        watches.values().forEach(watch -> watch.informers.close());
    }

    private boolean isNeeded(Lease lease) {
        String key = Watch.key(lease);
        if (own.test(key)) {
            return true;
        }
        List<String> witnesses = WitnessedLease.LISTS.stream()
                .map(field -> new MarkedObject(lease).annotation(field.annotation())).toList();
        return listeners.stream().anyMatch(listener -> listener.needs(key, witnesses));
    }

    private final class Watch implements ResourceEventHandler<Lease> {
        private final String namespace;
        private final Informers informers = new Informers();
        private final Informer<Lease> informer;
        /** Guarded by the enclosing object. */
        private int users;

        Watch(String namespace) {
            this.namespace = namespace;
            Informers.Source<Lease> source = informers.watch(client, Lease.class).withLabel(LeaseRecord.LABEL, "true")
                    .limitAfter(ownKnown.copy().completeOnTimeout(null, KNOWN_SECONDS, TimeUnit.SECONDS))
                    .limit(lease -> !isNeeded(lease), MAX_FOREIGN).onDrop(this::onDrop).handler(this);
            this.informer = (namespace.equals(ALL_NAMESPACES) ? source : source.inNamespace(namespace)).start();
        }

        @Override
        public void onAdd(Lease lease) {
            if (isLeftToAnother(lease)) {
                return;
            }
            String key = key(lease);
            LeaseRecord record;
            try {
                record = LeaseRecord.parse(client.getKubernetesSerialization().asJson(lease));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the Lease " + key, e);
            }
            Seen before = leases.get(key);
            long at = before != null && isSameBut(BY_OTHERS, before.record, record) ? before.at : time.nanos();
            boolean renewal = before != null && isSameBut(List.of(Field.RENEWED), before.record, record);
            synchronized (delivery) {
                leases.put(key, new Seen(record, at));
                listeners.forEach(listener -> listener.changed(key, Optional.of(record), renewal));
            }
        }

        @Override
        public void onUpdate(Lease before, Lease after) {
            onAdd(after);
        }

        @Override
        public void onDelete(Lease lease, boolean finalStateUnknown) {
            if (isLeftToAnother(lease)) {
                return;
            }
            synchronized (delivery) {
                leases.remove(key(lease));
                listeners.forEach(listener -> listener.changed(key(lease), Optional.empty(), false));
            }
        }

        private void onDrop(Lease lease) {
            if (!isLeftToAnother(lease)) {
                leases.remove(key(lease));
            }
        }

        /** A namespace keeps its own watch when the cluster-wide one starts, because two would deliver a Lease's versions out of order. */
        private boolean isLeftToAnother(Lease lease) {
            return namespace.equals(ALL_NAMESPACES) && watches.containsKey(lease.getMetadata().getNamespace());
        }

        private static boolean isSameBut(List<Field> ignored, LeaseRecord one, LeaseRecord other) {
            return Arrays.stream(Field.values())
                    .allMatch(field -> ignored.contains(field) || one.get(field).equals(other.get(field)));
        }

        private static String key(Lease lease) {
            return lease.getMetadata().getNamespace() + "/" + lease.getMetadata().getName();
        }
    }
}
