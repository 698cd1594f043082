package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.View;

/** Implements the watch verb. */
public final class Watching {
    private final Store store;
    private final Reading reading;

    public Watching(Store store, Reading reading) {
        this.store = store;
        this.reading = reading;
    }

    /**
     * Starts a watch.
     *
     * <p>With no resourceVersion or 0, it starts with the current objects as {@code ADDED} events. Otherwise it starts
     * after that revision.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 410 if the revision is compacted, 504 if it
     *     is in the future
     */
    public WatchFeed watch(Kind kind, String namespace, ListOptions options) {
        Selection selection = Selection.of(kind, namespace, options);
        boolean fromNow = options.resourceVersion().isEmpty() || options.resourceVersion().equals("0");
        Revision wanted = fromNow ? Revision.ZERO : new Revision(Long.parseLong(options.resourceVersion()));
        if (!fromNow) {
            reading.awaitRevision(wanted);
        }
        boolean initial = options.initialEvents() == null ? fromNow : options.initialEvents();
        if (initial) {
            View view = store.view();
            return new WatchFeed(selection, store.watch(selection.range(), view.revision(), selection::concerns), view,
                    options.initialEvents() != null && options.bookmarks());
        }
        Revision after = fromNow ? store.view().revision() : wanted;
        try {
            return new WatchFeed(selection, store.watch(selection.range(), after, selection::concerns), null, false);
        } catch (CompactedException e) {
            throw tooOld(e);
        }
    }

    static RuntimeException tooOld(CompactedException e) {
        return ApiStatus.expired("too old resource version: " + e.requested() + " (" + e.oldest() + ")");
    }
}
