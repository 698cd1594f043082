package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Cause;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Details;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Implements get and list, including pagination. Each read uses one immutable in-memory view. */
public final class Reading {
    /** How long a read waits for a revision that is not there yet; Kubernetes waits 3 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Kubernetes compacts its history after this time, and clients rely on a continue token expiring within twice as long. */
    private static final Duration TOKEN_LIFETIME = Duration.ofMinutes(5);

    private final Store store;
    private final InstantSource clock;

    public Reading(Store store) {
        this(store, InstantSource.system());
    }

    /** Reads from {@code store}; continue tokens expire by {@code clock}. */
    public Reading(Store store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /**
     * The newest entry of an object.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 404 if there is none
     */
    public Entry get(Kind kind, String namespace, String name) {
        Entry entry = store.view().get(key(kind, namespace, name));
        if (entry == null) {
            throw ApiStatus.notFound(kind.group(), kind.plural(), name);
        }
        return entry;
    }

    /**
     * Returns one page of a list.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 410 if the requested revision is compacted,
     *     504 if it is in the future
     */
    public Listing list(Kind kind, String namespace, ListOptions options) {
        Selection selection = Selection.of(kind, namespace, options);
        long now = clock.instant().getEpochSecond();
        if (options.continueToken().isEmpty()) {
            return page(kind, selection, options, view(options), null, now);
        }
        ContinueToken token = ContinueToken.decode(options.continueToken());
        View newest = store.view();
        if (token.revision() < 0) {
            return page(kind, selection, options, newest, token, now);
        }
        if (token.began() < now - TOKEN_LIFETIME.toSeconds() && token.revision() < newest.revision().value()) {
            throw expired(token);
        }
        try {
            return page(kind, selection, options, store.view(new Revision(token.revision())), token, token.began());
        } catch (CompactedException e) {
            throw expired(token);
        } catch (IllegalArgumentException e) {
            throw ApiStatus.badRequest("continue key is not valid: its revision lies in the future");
        }
    }

    private static StatusException expired(ContinueToken token) {
        ContinueToken inconsistent = new ContinueToken(-1, token.namespace(), token.name(), 0, 0);
        return new ApiStatus(410, "Expired",
                "The provided continue parameter is too old to display a consistent list result. You can start a new list "
                        + "without the continue parameter, or use the continue token in this response to retrieve the "
                        + "remainder of the results. Continuing with the provided token results in an inconsistent list - "
                        + "objects that were created, modified, or deleted between the time the first chunk was returned "
                        + "and now may show up in the list.",
                null, inconsistent.encode()).exception();
    }

    static Key key(Kind kind, String namespace, String name) {
        return new Key(kind.storage().collection(), kind.namespaced() ? namespace : "", name);
    }

    private View view(ListOptions options) {
        if (options.resourceVersion().isEmpty() || options.resourceVersion().equals("0")) {
            return store.view();
        }
        Revision wanted = new Revision(Long.parseLong(options.resourceVersion()));
        awaitRevision(wanted);
        // A resourceVersion with a limit but without resourceVersionMatch means Exact.
        boolean exact = options.match() == ListOptions.Match.EXACT
                || (options.match() == ListOptions.Match.UNSET && options.limit() > 0);
        if (!exact) {
            return store.view();
        }
        try {
            return store.view(wanted);
        } catch (CompactedException e) {
            throw ApiStatus.expired("The resourceVersion for the provided list is too old.");
        }
    }

    /**
     * Waits until the store has reached a revision.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 504 on timeout
     */
    void awaitRevision(Revision wanted) {
        if (!wanted.isAfter(store.view().revision())) {
            return;
        }
        try (Watch wake = store.watch(Range.collection("\u0000"), store.view().revision())) {
            // This range is always empty. The watch serves only as a wait between checks of the revision.
            long waits = TIMEOUT.toMillis() / 100;
            for (int i = 0; i < waits && wanted.isAfter(store.view().revision()); i++) {
                wake.poll(Duration.ofMillis(100), 1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Revision newest = store.view().revision();
        if (wanted.isAfter(newest)) {
            String message = "Too large resource version: " + wanted + ", current: " + newest;
            throw new ApiStatus(504, "Timeout", "Timeout: " + message, new Details(null, null, null, null,
                    List.of(new Cause("ResourceVersionTooLarge", "Too large resource version", null)), 1)).exception();
        }
    }

    private static Listing page(Kind kind, Selection selection, ListOptions options, View view,
            @Nullable ContinueToken token, long began) {
        Iterable<Entry> entries = token == null
                ? view.range(selection.range())
                : view.rangeAfter(selection.range(), key(kind, token.namespace(), token.name()));
        boolean all = selection.selectsAll();
        long limit = options.limit() == 0 ? Long.MAX_VALUE : options.limit();
        List<Entry> items = new ArrayList<>();
        boolean more = false;
        for (Entry entry : entries) {
            if (all || selection.matches(entry)) {
                if (items.size() == limit) {
                    more = true;
                    break;
                }
                items.add(entry);
            }
        }
        if (!more) {
            return new Listing(kind, view.revision(), items, "", -1, options.shard().text());
        }
        Entry last = items.getLast();
        long returned = (token == null ? 0 : token.returned()) + items.size();
        if (token != null && token.revision() < 0) {
            // The list goes on at another revision, where the number of objects before this key may differ.
            returned = view.count(selection.range());
            for (Entry _ : view.rangeAfter(selection.range(), last.key())) {
                returned--;
            }
        }
        String next = new ContinueToken(view.revision().value(), last.key().namespace(), last.key().name(), returned,
                began).encode();
        return new Listing(kind, view.revision(), items, next, all ? view.count(selection.range()) - returned : -1,
                options.shard().text());
    }
}
