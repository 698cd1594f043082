package dev.highlander.server.store;

import static java.util.Objects.requireNonNull;

import dev.highlander.app.controller.config.ConfigNamespaces;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.View;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.workloads.base.objects.Marks;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The objects that say what has run and what is running: the controllers' Jobs, pods and records, and Leases. What users
 * declare is not among them, and stays as the database has it, except for what the servers have saved of their config files. Pure.
 *
 * <p>Not a record, because PIT cannot reload one that has an annotated component.
 */
final class WorkloadProgress {
    static final String PODS = "pods";
    static final String JOBS = "jobs.batch";
    static final String LEASES = "leases.coordination.k8s.io";
    static final String RECORDS = "workloadrecords." + CustomResources.GROUP;
    static final List<String> COLLECTIONS = List.of(LEASES, "configmaps", RECORDS, "cronjobs.batch", JOBS,
            PODS);
    private static final Range HEARTBEATS = Range.namespace(LEASES, "kube-node-lease");

    /** The database's state, which lacks the lost changes. */
    private final View current;
    /** This server's newer state; null if it has none that can be written back. */
    private final @Nullable View remembered;

    private WorkloadProgress(View current, @Nullable View remembered) {
        this.current = current;
        this.remembered = remembered;
    }

    /** A node whose heartbeat is newer in the database has gone on working there, which must not be overwritten. */
    static WorkloadProgress of(View current, @Nullable View known) {
        if (known != null) {
            for (Entry heartbeat : current.range(HEARTBEATS)) {
                Entry seen = known.get(heartbeat.key());
                if (seen == null || heartbeat.modified().isAfter(seen.modified())) {
                    return new WorkloadProgress(current, null);
                }
            }
        }
        return new WorkloadProgress(current, known);
    }

    boolean isRemembered() {
        return remembered != null;
    }

    Set<String> nodes() {
        return keys("nodes").stream().map(Key::name).collect(Collectors.toSet());
    }

    UnfinishedWork unfinishedAt(Instant until) {
        return new UnfinishedWork(until, remembered == null ? current : remembered);
    }

    /** The changes that are still needed. Unless the remembered state is {@code complete}, unfinished work is marked. */
    List<Change> repair(boolean complete, UnfinishedWork work) {
        List<Change> changes = savedConfig();
        for (String collection : COLLECTIONS) {
            for (Key key : keys(collection)) {
                Entry stored = current.get(key);
                Entry known = remembered == null ? null : remembered.get(key);
                Entry newest = requireNonNull(known == null ? stored : known);
                if (!isProgress(newest) || !hasNamespace(key)) {
                    continue;
                }
                if (remembered != null && known == null && Set.of(JOBS, PODS).contains(collection)) {
                    changes.add(Change.delete(key, newest.modified()));
                    continue;
                }
                // Other deleted objects stay, because their workload may be back.
                Document next = complete && known != null ? known.document() : work.inDoubt(newest);
                write(key, next).ifPresent(changes::add);
            }
        }
        return changes;
    }

    /** Writes back the saved workloads and their namespaces. An older set would undo a deployment. */
    private List<Change> savedConfig() {
        List<Change> changes = new ArrayList<>();
        if (remembered != null) {
            for (Range range : List.of(Range.collection("namespaces"), Range.namespace("secrets", "kube-system"))) {
                for (Entry known : remembered.range(range)) {
                    if (isFromConfig(known)) {
                        write(known.key(), known.document()).ifPresent(changes::add);
                    }
                }
            }
        }
        return changes;
    }

    private Optional<Change> write(Key key, Document next) {
        Entry stored = current.get(key);
        if (stored == null) {
            return Optional.of(Change.create(key, next));
        }
        boolean same = Arrays.equals(stored.document().head(), next.head())
                && Arrays.equals(stored.document().tail(), next.tail());
        return same ? Optional.empty() : Optional.of(Change.update(key, stored.modified(), next));
    }

    private boolean hasNamespace(Key key) {
        Key namespace = new Key("namespaces", "", key.namespace());
        return current.get(namespace) != null || (remembered != null && isFromConfig(remembered.get(namespace)));
    }

    private static boolean isFromConfig(@Nullable Entry entry) {
        return entry != null && entry.document().index().labels().containsKey(ConfigNamespaces.LABEL);
    }

    private static boolean isProgress(Entry entry) {
        return entry.key().collection().equals(LEASES)
                ? !HEARTBEATS.contains(entry.key())
                : entry.document().index().labels().containsKey(Marks.TENANT);
    }

    private Set<Key> keys(String collection) {
        Set<Key> keys = new TreeSet<>();
        current.range(Range.collection(collection)).forEach(entry -> keys.add(entry.key()));
        if (remembered != null) {
            remembered.range(Range.collection(collection)).forEach(entry -> keys.add(entry.key()));
        }
        return keys;
    }
}
