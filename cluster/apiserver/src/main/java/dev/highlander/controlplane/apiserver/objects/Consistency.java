package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A read barrier: delays a request until this server has every write that any API server acknowledged before the
 * request arrived. This makes reads linearizable, and lets admission, fences and preconditions see the newest state on
 * every server.
 *
 * <p>Reads with {@code resourceVersion=0} skip the barrier. With a single server, it never waits.
 */
public final class Consistency {
    private static final Set<String> READS = Set.of("get", "list", "watch");

    private final Store store;
    private final Consumer<RequestInfo> definitions;

    public Consistency(Store store) {
        this(store, _ -> {});
    }

    /** Also calls {@code definitions}, which waits until the registry reflects the CRDs that a request needs. */
    public Consistency(Store store, Consumer<RequestInfo> definitions) {
        this.store = store;
        this.definitions = definitions;
    }

    /**
     * Waits for the barrier if the request needs it.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if the store cannot confirm its newest
     *     revision
     */
    public void await(RequestInfo request) {
        boolean any = READS.contains(request.verb()) && request.query().get("resourceVersion").equals("0");
        boolean unknownKind = request instanceof RequestInfo.NonResource path && path.missing() != null;
        if (!any && (unknownKind || request instanceof RequestInfo.Resource)) {
            catchUp();
            definitions.accept(request);
        }
    }

    /** The newest revision that this server has. */
    public Revision revision() {
        return store.view().revision();
    }

    /** Waits until the registry reflects this server's copy of the CRD that a request is about. */
    public void awaitDefinition(RequestInfo.Resource request) {
        definitions.accept(request);
    }

    /** Waits for the store unconditionally. Fails as {@link #await} does. */
    public void catchUp() {
        try {
            store.latest();
        } catch (StoreException e) {
            throw ApiStatus.serviceUnavailable("the store cannot confirm its newest revision: " + e.getMessage(), 1);
        }
    }
}
