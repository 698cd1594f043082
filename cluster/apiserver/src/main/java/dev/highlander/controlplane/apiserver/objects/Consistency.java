package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets a request begin only when everything can be seen here that any API server had acknowledged before it came. So reads are
 * linearizable, and admission, fences and preconditions judge by the newest state, whichever server a client speaks to.
 *
 * <p>Who reads at resource version 0 says that any state will do. With a store that has one server there is nothing to wait for.
 */
public final class Consistency {
    private static final Set<String> READS = Set.of("get", "list", "watch");

    private final Store store;
    private final Consumer<RequestInfo> definitions;

    /** Asks {@code store}. */
    public Consistency(Store store) {
        this(store, _ -> {});
    }

    /** Also lets {@code definitions} wait until the registry has caught up with the store, as far as a request needs it. */
    public Consistency(Store store, Consumer<RequestInfo> definitions) {
        this.store = store;
        this.definitions = definitions;
    }

    /**
     * Waits, unless the request does not need it.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if the store cannot tell what is newest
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

    /** Waits for the store, whatever the request is; fails as {@link #await} does. */
    public void catchUp() {
        try {
            store.latest();
        } catch (StoreException e) {
            throw ApiStatus.serviceUnavailable("the store cannot confirm its newest revision: " + e.getMessage(), 1);
        }
    }
}
