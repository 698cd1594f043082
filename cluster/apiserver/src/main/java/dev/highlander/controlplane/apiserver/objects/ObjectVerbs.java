package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionChain;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.request.DeleteOptions;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Store;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The API verbs on top of a store, like Kubernetes' generic registry. Thread-safe. */
public final class ObjectVerbs {
    /** The conflict message for a stale resourceVersion. */
    public static final String MODIFIED = UpdateVerb.MODIFIED;

    private final BiConsumer<Kind, Result> written;
    private final WritePipeline rules;
    private final Reading reading;
    private final Watching watching;
    private final CreateVerb creation;
    private final UpdateVerb updating;
    private final ApplyVerb applying;
    private final DeleteVerb deletion;

    /**
     * Creates the verbs without a storage quota.
     *
     * @param store holds the objects
     * @param admission the admission plugins
     * @param clock the source of timestamps
     * @param random the source of generated names
     * @param written called with each write's result before the response is sent; may block
     */
    public ObjectVerbs(Store store, AdmissionChain admission, InstantSource clock, RandomGenerator random,
            BiConsumer<Kind, Result> written) {
        this(store, new StorageQuota(store, StorageQuota.NONE), admission, clock, random, written);
    }

    /** Creates the verbs with a storage quota. */
    public ObjectVerbs(Store store, StorageQuota quota, AdmissionChain admission, InstantSource clock,
            RandomGenerator random, BiConsumer<Kind, Result> written) {
        this.written = written;
        Commits commits = new Commits(store, quota, clock);
        this.rules = new WritePipeline(admission, clock);
        this.reading = new Reading(store, clock);
        this.watching = new Watching(store, reading);
        this.creation = new CreateVerb(commits, rules, random);
        this.updating = new UpdateVerb(commits, rules, creation);
        this.applying = new ApplyVerb(updating, rules);
        this.deletion = new DeleteVerb(commits, rules);
    }

    /**
     * Reads one object.
     *
     * @throws StatusException 404 if there is none
     */
    public Entry get(Kind kind, String namespace, String name) {
        return reading.get(kind, namespace, name);
    }

    /**
     * Lists objects.
     *
     * @throws StatusException 410 if the requested revision is compacted, 504 if it is in the future
     */
    public Listing list(Kind kind, String namespace, ListOptions options) {
        return reading.list(kind, namespace, options);
    }

    /**
     * Starts a watch.
     *
     * @throws StatusException 410 if the requested revision is compacted, 504 if it is in the future
     */
    public WatchFeed watch(Kind kind, String namespace, ListOptions options) {
        return watching.watch(kind, namespace, options);
    }

    /**
     * Creates a decoded object.
     *
     * @throws StatusException if the request is rejected
     */
    public Result create(WriteRequest request, ObjectNode object) {
        return afterWrite(request, creation.create(request, object));
    }

    /**
     * Replaces an object or its status, or creates the object if the kind allows create-on-update.
     *
     * @throws StatusException if the request is rejected
     */
    public Result update(WriteRequest request, ObjectNode object) {
        checkName(request, object);
        if (request.kind().namespaced()) {
            Metadata.of(object).node().put("namespace", request.namespace());
        }
        boolean mayCreate = request.subresource().isEmpty() && request.kind().strategy().allowsCreateOnUpdate();
        return afterWrite(request, updating.update(request, mayCreate, _ -> object.deepCopy()));
    }

    /**
     * Checks that the object's name matches the URL.
     *
     * @throws StatusException 400 if it does not
     */
    public static void checkName(WriteRequest request, ObjectNode object) {
        String name = Metadata.of(object).name();
        if (!name.equals(request.name())) {
            throw ApiStatus.badRequest(name.isEmpty()
                    ? "name must be provided in metadata.name, as in the URL (" + request.name() + ")"
                    : "the name of the object (" + name + ") does not match the name on the URL (" + request.name()
                            + ")");
        }
    }

    /**
     * Performs a read-modify-write, retrying on conflicts.
     *
     * @param change receives a copy of the object, which it may modify and return
     * @throws StatusException if the request is rejected
     */
    public Result modify(WriteRequest request, UnaryOperator<ObjectNode> change) {
        return afterWrite(request, updating.update(request, false, old -> change.apply(copy(old))));
    }

    /**
     * Performs a server-side apply on an object or its status. A missing object is created.
     *
     * @param configuration the applied configuration with the request's name, decoded without defaults or zero values;
     *     not modified
     * @throws StatusException 409 for field conflicts unless forced, or another error if the request is rejected
     */
    public Result apply(WriteRequest request, ObjectNode configuration) {
        return afterWrite(request, applying.apply(request, configuration));
    }

    /**
     * Deletes an object.
     *
     * @throws StatusException if it does not exist or the request is rejected
     */
    public Result delete(WriteRequest request, DeleteOptions options) {
        return afterWrite(request, deletion.delete(request, options));
    }

    /**
     * Deletes all objects that match the list options, ignoring those that are deleted concurrently.
     *
     * @return the objects that matched
     */
    public Listing deleteCollection(WriteRequest request, ListOptions which, DeleteOptions options) {
        return deleteCollection(request, which, options, Runnable::run);
    }

    /**
     * Deletes a collection with throttling.
     *
     * @param pace runs each object's deletion on the calling thread, possibly after a wait
     */
    public Listing deleteCollection(WriteRequest request, ListOptions which, DeleteOptions options, Executor pace) {
        Listing listing = reading.list(request.kind(), request.namespace(), which);
        CollectionDeletion.run(request, listing.items(), one -> pace.execute(() -> deletion.delete(one, options)));
        return listing;
    }

    /**
     * Runs admission for a subresource request such as exec, eviction or token.
     *
     * @param creation true for the operation CREATE, false for CONNECT
     * @param asked the object under admission, for example {@code PodExecOptions}
     * @throws StatusException if the request is rejected
     */
    public void admit(WriteRequest request, boolean creation, ObjectNode asked) {
        rules.admit(request, creation, asked);
    }

    private Result afterWrite(WriteRequest request, Result result) {
        written.accept(request.kind(), result);
        return result;
    }

    private static ObjectNode copy(@Nullable ObjectNode old) {
        if (old == null) {
            throw new IllegalStateException("only what exists is modified");
        }
        return old.deepCopy();
    }
}
