package dev.highlander.workloads.guard;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * One watch of all guards' Leases, by {@code namespace/name}. Nothing waits for it: without the right to list Leases it stays empty. Thread-safe.
 */
public final class LeaseWatch implements AutoCloseable {
    private static final List<Field> BY_OTHERS = List.of(Field.SWITCHOVER, Field.WITNESS_OFFERS, Field.FORCE_FAILOVER,
            Field.PAUSED);

    private final KubernetesClient client;
    private final TimeSource time;
    private final Informers informers = new Informers();
    private final Map<String, Seen> leases = new ConcurrentHashMap<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    /** Held while listeners are told, so that each gets a Lease's versions in order. */
    private final Object delivery = new Object();
    /** Guarded by this. */
    private boolean startable = true;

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
    }

    /** Makes no request before {@link #start}. */
    public LeaseWatch(KubernetesClient client, TimeSource time) {
        this.client = client;
        this.time = time;
    }

    /** Starts watching, unless it was started or closed before. */
    public synchronized void start() {
        if (startable) {
            startable = false;
            informers.watch(client, Lease.class).withLabel(LeaseRecord.LABEL, "true").handler(new Handler()).start();
        }
    }

    /** False from {@link #start} until the first list has arrived. */
    public boolean synced() {
        return informers.synced();
    }

    /** The newest version that has arrived. */
    public Optional<Seen> latest(String lease) {
        return Optional.ofNullable(leases.get(lease));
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
        startable = false;
        informers.close();
    }

    private final class Handler implements ResourceEventHandler<Lease> {
        @Override
        public void onAdd(Lease lease) {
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
            synchronized (delivery) {
                leases.remove(key(lease));
                listeners.forEach(listener -> listener.changed(key(lease), Optional.empty(), false));
            }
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
