package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.apiserver.quota.QuotaBook;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import java.util.ArrayList;
import java.util.List;

/** The quotas in the store. Their counts are the server's own: writing them passes no admission, and nobody comes to own the fields. */
public final class StoredQuotas implements QuotaBook {
    private final Store store;

    /** Reads and writes {@code store}. */
    public StoredQuotas(Store store) {
        this.store = store;
    }

    @Override
    public List<Page> of(String namespace) {
        List<Page> pages = new ArrayList<>();
        for (Entry entry : store.view().range(Range.namespace("resourcequotas", namespace))) {
            pages.add(new StoredPage(entry, Json.readObject(entry.bytes()), store));
        }
        return pages;
    }

    private record StoredPage(Entry entry, ObjectNode quota, Store store) implements Page {
        @Override
        public boolean write(ObjectNode used) {
            ObjectNode next = quota.deepCopy();
            next.withObject("/status").set("used", used);
            SplitObject split = SplitObject.encode(next);
            // What selectors ask of a quota is not in its status.
            Document document = new Document(split.head(), split.tail(), entry.document().index());
            return Commits.await(
                    store.commit(Change.update(entry.key(), entry.modified(), document))) instanceof Outcome.Committed;
        }
    }
}
