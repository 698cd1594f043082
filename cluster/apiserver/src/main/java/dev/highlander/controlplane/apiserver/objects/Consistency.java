package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import java.util.Set;

/**
 * Lets a request begin only when everything can be seen here that any API server had acknowledged before it came. So reads are
 * linearizable, and admission, fences and preconditions judge by the newest state, whichever server a client speaks to.
 *
 * <p>Who reads at resource version 0 says that any state will do. With a store that has one server there is nothing to wait for.
 */
public final class Consistency {
    private static final Set<String> READS = Set.of("get", "list", "watch");

    private final Store store;

    /** Asks {@code store}. */
    public Consistency(Store store) {
        this.store = store;
    }

    /**
     * Waits, unless the request does not need it.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if the store cannot tell what is newest
     */
    public void await(RequestInfo request) {
        boolean any = READS.contains(request.verb()) && request.query().get("resourceVersion").equals("0");
        if (any || !(request instanceof RequestInfo.Resource)) {
            return;
        }
        try {
            store.latest();
        } catch (StoreException e) {
            throw ApiStatus.serviceUnavailable("the store cannot confirm its newest revision: " + e.getMessage(), 1);
        }
    }
}
