package dev.highlander.controlplane.controllers.garbage;

import dev.highlander.controlplane.controllers.discovery.ApiResource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The graph of objects and their owner references, by UID. Each update returns the UIDs to requeue. Thread-safe; each
 * call is atomic.
 *
 * <p>UIDs are never reused, so deleted ones are cached to save lookups on the API server.
 */
final class OwnerGraph {
    private static final int REMEMBERED = 10_000;

    // The fields below are guarded by this.
    private final Map<String, GraphNode> items = new HashMap<>();
    private final Map<String, Set<String>> dependents = new HashMap<>();
    /** The objects in foreground deletion. */
    private final Set<String> waiting = new HashSet<>();
    private final Map<String, Boolean> gone = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> oldest) {
            return size() > REMEMBERED;
        }
    };

    /** Adds or updates an object. */
    synchronized Set<String> put(GraphNode item) {
        GraphNode before = items.put(item.uid(), item);
        if (item.waitsForDependents()) {
            waiting.add(item.uid());
        } else {
            waiting.remove(item.uid());
        }
        if (before != null && before.sameAs(item)) {
            return Set.of();
        }
        Set<String> concerned = new HashSet<>();
        unlink(before);
        for (GraphNode.Owner owner : item.owners()) {
            dependents.computeIfAbsent(owner.uid(), _ -> new HashSet<>()).add(item.uid());
        }
        addWaitingOwners(before, concerned);
        addWaitingOwners(item, concerned);
        if (!item.owners().isEmpty() || item.waitsForDependents() || item.orphansDependents()) {
            concerned.add(item.uid());
        }
        if (item.waitsForDependents() && (before == null || !before.waitsForDependents())) {
            concerned.addAll(dependents.getOrDefault(item.uid(), Set.of()));
            // This may have closed a cycle of foreground deletions, so recheck them all.
            concerned.addAll(waiting);
        }
        return Collections.unmodifiableSet(concerned);
    }

    /** Removes a deleted object. */
    synchronized Set<String> remove(String uid) {
        GraphNode before = items.remove(uid);
        waiting.remove(uid);
        gone.put(uid, true);
        Set<String> concerned = new HashSet<>(dependents.getOrDefault(uid, Set.of()));
        addWaitingOwners(before, concerned);
        unlink(before);
        return concerned;
    }

    /** Drops the objects of a resource that is no longer watched, without marking them as deleted. */
    synchronized void forget(ApiResource resource) {
        List<GraphNode> forgotten = items.values().stream().filter(item -> item.resource().equals(resource)).toList();
        for (GraphNode item : forgotten) {
            items.remove(item.uid());
            waiting.remove(item.uid());
            unlink(item);
        }
    }

    synchronized @Nullable GraphNode find(String uid) {
        return items.get(uid);
    }

    /** Whether the UID is known to be deleted. */
    synchronized boolean isGone(String uid) {
        return gone.containsKey(uid);
    }

    /** Notes that no object has this uid any more. */
    synchronized void markGone(String uid) {
        if (!items.containsKey(uid)) {
            gone.put(uid, true);
        }
    }

    synchronized List<GraphNode> dependents(String uid) {
        return dependents.getOrDefault(uid, Set.of()).stream().map(items::get).filter(item -> item != null).toList();
    }

    /** Whether {@code item}'s foreground deletion is blocked, directly or transitively, by the object {@code uid}. */
    synchronized boolean waitsFor(GraphNode item, String uid) {
        Set<String> visited = new HashSet<>();
        ArrayDeque<GraphNode> open = new ArrayDeque<>(List.of(item));
        while (!open.isEmpty()) {
            GraphNode next = open.remove();
            if (!next.waitsForDependents() || !visited.add(next.uid())) {
                continue;
            }
            for (GraphNode dependent : dependents(next.uid())) {
                if (dependent.blocks(next.uid())) {
                    if (dependent.uid().equals(uid)) {
                        return true;
                    }
                    open.add(dependent);
                }
            }
        }
        return false;
    }

    synchronized int size() {
        return items.size();
    }

    private void unlink(@Nullable GraphNode item) {
        if (item == null) {
            return;
        }
        for (GraphNode.Owner owner : item.owners()) {
            dependents.computeIfPresent(owner.uid(), (_, of) -> {
                of.remove(item.uid());
                return of.isEmpty() ? null : of;
            });
        }
    }

    private void addWaitingOwners(@Nullable GraphNode item, Set<String> concerned) {
        if (item == null) {
            return;
        }
        for (GraphNode.Owner reference : item.owners()) {
            GraphNode owner = items.get(reference.uid());
            if (owner != null && (owner.waitsForDependents() || owner.orphansDependents())) {
                concerned.add(owner.uid());
            }
        }
    }
}
