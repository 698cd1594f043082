package dev.highlander.controlplane.apiserver;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.custom.CustomKinds;
import dev.highlander.controlplane.apiserver.kinds.custom.DefinitionStatus;
import dev.highlander.controlplane.apiserver.kinds.custom.LiveRegistry;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.Result;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.DeleteOptions;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The CRD controller. It accepts a CRD's names, registers its kinds, and deletes its custom resources when the CRD is
 * deleted.
 *
 * <p>The response to a CRD write waits for this controller, so the client can use the new kinds immediately.
 */
final class CrdController implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CrdController.class);
    private static final String COLLECTION = "customresourcedefinitions.apiextensions.k8s.io";
    private static final GroupVersion GROUP_VERSION = new GroupVersion("apiextensions.k8s.io", "v1");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration BETWEEN_TRIES = Duration.ofMillis(500);
    private static final User SELF = new User("system:apiserver", "", List.of(User.MASTERS, User.AUTHENTICATED),
            Map.of());

    private final Store store;
    private final LiveRegistry registry;
    private final CustomKinds customKinds;
    private final ObjectVerbs verbs;
    private final InstantSource clock;
    private final Thread thread;
    private final Revision atStart;
    /** The parts of each CRD that name conflict checks need. Used only by the controller thread. */
    private final Map<String, ObjectNode> heads = new HashMap<>();
    /** The version of each CRD that is served. It has a hash, as a restored database can repeat a generation. Used only by the controller thread. */
    private final Map<String, String> served = new HashMap<>();
    private volatile boolean closed;
    // The revision up to which CRDs have been processed. Written while holding this object's monitor.
    private volatile Revision seen = Revision.ZERO;

    private CrdController(Store store, LiveRegistry registry, CustomKinds customKinds, ObjectVerbs verbs,
            InstantSource clock) {
        this.store = store;
        this.registry = registry;
        this.customKinds = customKinds;
        this.verbs = verbs;
        this.clock = clock;
        this.atStart = store.view().revision();
        this.thread = Thread.ofVirtual().name("definitions").unstarted(this::run);
    }

    /** Starts listing and watching CRDs. */
    static CrdController start(Store store, LiveRegistry registry, CustomKinds customKinds, ObjectVerbs verbs,
            InstantSource clock) {
        CrdController keeper = new CrdController(store, registry, customKinds, verbs, clock);
        keeper.thread.start();
        return keeper;
    }

    /** Waits until the CRDs that existed at startup are served. */
    void settle() {
        awaitSeen(atStart);
    }

    /** After a write to a CRD, waits until the registry reflects it. */
    void settle(Kind kind, Result written) {
        if (kind.groupVersion().equals(GROUP_VERSION) && !closed) {
            // Wait only for this write's revision, because other clients may be writing continuously.
            awaitSeen(written instanceof Result.Stored(Entry entry, _) ? entry.modified() : store.view().revision());
        }
    }

    /** Waits until the registry reflects the stored CRD that a request is about, which another server may just have written. */
    void awaitServed(RequestInfo request) {
        View view = store.view();
        Revision needed = Revision.ZERO;
        if (request instanceof RequestInfo.Resource resource) {
            if (resource.kind().custom()) {
                Entry definition = view
                        .get(new Key(COLLECTION, "", resource.kind().plural() + "." + resource.kind().group()));
                needed = definition == null ? view.revision() : definition.modified();
            }
        } else {
            for (Entry definition : view.range(Range.collection(COLLECTION))) {
                needed = definition.modified().isAfter(needed) ? definition.modified() : needed;
            }
        }
        if (needed.isAfter(seen)) {
            awaitSeen(needed);
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether the controller has stopped, because it or its store was closed. */
    boolean hasEnded() {
        return !thread.isAlive();
    }

    private void run() {
        try {
            while (!closed) {
                try {
                    follow();
                } catch (CompactedException e) {
                    log.warn("relisting CRDs: {}", e.getMessage());
                } catch (RuntimeException e) {
                    if (!closed) {
                        waitAfter(e);
                    }
                }
            }
        } catch (InterruptedException e) {
            log.debug("stopped watching CRDs");
        }
    }

    private static void waitAfter(RuntimeException failure) throws InterruptedException {
        if (failure instanceof StoreException) {
            // If the store is closing, the next attempt fails to open its watch and ends the loop.
            log.warn("the CRD controller is waiting for the store: {}", failure.getMessage());
        } else {
            log.error("the CRD watch failed; relisting", failure);
        }
        Thread.sleep(BETWEEN_TRIES);
    }

    private void follow() throws InterruptedException {
        View view = store.view();
        try (Watch watch = watch(view.revision())) {
            if (watch == null) {
                closed = true;
                return;
            }
            // Deletions may have been missed, or the database rolled back.
            heads.keySet().stream().filter(name -> view.get(new Key(COLLECTION, "", name)) == null)
                    .forEach(this::stopServing);
            heads.clear();
            // Collect all names first, to detect conflicts. Full CRDs are large, so parse them twice instead of keeping
            // them.
            for (Entry entry : view.range(Range.collection(COLLECTION))) {
                heads.put(entry.key().name(), DefinitionStatus.head(Json.readObject(entry.bytes())));
            }
            for (Entry entry : view.range(Range.collection(COLLECTION))) {
                reconcile(Json.readObject(entry.bytes()));
            }
            markSeen(view.revision());
            while (!watch.isClosed()) {
                for (Event event : watch.poll(Duration.ofMillis(200), 64)) {
                    if (event.current() == null) {
                        heads.remove(event.key().name());
                        stopServing(event.key().name());
                    } else {
                        reconcile(Json.readObject(event.current().bytes()));
                    }
                }
                markSeen(watch.position());
            }
            closed = true;
        }
    }

    /** Null if the store is closed. */
    private @Nullable Watch watch(Revision after) {
        try {
            return store.watch(Range.collection(COLLECTION), after);
        } catch (StoreException e) {
            return null;
        }
    }

    private void reconcile(ObjectNode definition) {
        String name = Metadata.of(definition).name();
        try {
            if (Metadata.of(definition).isDeleting()) {
                serve(name, definition);
                empty(name, definition);
                return;
            }
            String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
            ObjectNode accepted = DefinitionStatus.accept(definition, heads.values(), now);
            if (!accepted.equals(definition)) {
                verbs.modify(write(kind(), name, "status"), old -> DefinitionStatus.accept(old, heads.values(), now));
            }
            heads.put(name, DefinitionStatus.head(accepted));
            serve(name, accepted);
        } catch (StatusException e) {
            // Either a concurrent write conflicted, and its event triggers another reconcile, or the CRD was deleted.
            log.debug("definition={} was not reconciled: {}", name, e.getMessage());
        }
    }

    private void serve(String name, ObjectNode definition) {
        String version = definition.at("/metadata/uid").asText() + "/" + Metadata.of(definition).generation() + "/"
                + definition.path("spec").hashCode();
        if (!CustomKinds.isEstablished(definition)) {
            stopServing(name);
        } else if (!version.equals(served.get(name))) {
            // Only for a new spec, because new kinds end the watches of the old ones.
            registry.put(name, customKinds.of(definition));
            served.put(name, version);
        }
    }

    private void stopServing(String name) {
        served.remove(name);
        registry.remove(name);
    }

    /** Deletes the custom resources of a terminating CRD, then removes its cleanup finalizer. */
    private void empty(String name, ObjectNode definition) {
        if (!Metadata.of(definition).finalizers().contains(DefinitionStatus.CLEANUP)) {
            return;
        }
        List<Kind> kinds = CustomKinds.isEstablished(definition) ? customKinds.of(definition) : List.of();
        if (!kinds.isEmpty()) {
            Kind any = kinds.getFirst();
            DeleteOptions options = new DeleteOptions(-1, null, "", "", false);
            verbs.deleteCollection(write(any, "", ""), ListOptions.EVERYTHING, options);
            if (store.view().count(Range.collection(any.storage().collection())) > 0) {
                log.info("definition={} waits for objects with finalizers", name);
                return;
            }
        }
        verbs.modify(write(kind(), name, ""), old -> {
            List<String> finalizers = new ArrayList<>(Metadata.of(old).finalizers());
            finalizers.remove(DefinitionStatus.CLEANUP);
            Metadata.of(old).setFinalizers(finalizers);
            return old;
        });
        if (store.view().get(new Key(COLLECTION, "", name)) == null) {
            // Unregister now instead of on the deletion event, because the delete request is about to return.
            stopServing(name);
        }
    }

    private WriteRequest write(Kind kind, String name, String subresource) {
        WriteOptions options = WriteOptions.by("kube-apiserver");
        return new WriteRequest(registry.snapshot(), kind, "", name, subresource, SELF, options, new ArrayList<>());
    }

    private Kind kind() {
        Registry.Snapshot snapshot = registry.snapshot();
        Kind kind = snapshot.find(GROUP_VERSION.group(), GROUP_VERSION.version(), "customresourcedefinitions");
        if (kind == null) {
            throw new IllegalStateException("the registry has no custom resource definitions");
        }
        return kind;
    }

    private synchronized void markSeen(Revision revision) {
        seen = revision;
        notifyAll();
    }

    private synchronized void awaitSeen(Revision revision) {
        long waits = TIMEOUT.toMillis() / 50;
        try {
            for (long i = 0; i < waits && revision.isAfter(seen) && !closed; i++) {
                wait(50);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
