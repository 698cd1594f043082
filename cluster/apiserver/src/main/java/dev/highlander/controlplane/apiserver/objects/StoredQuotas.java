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

/**
 * Reads ResourceQuotas and updates their {@code status.used} directly in the store, bypassing admission and
 * managedFields.
 */
public final class StoredQuotas implements QuotaBook {
    private final Store store;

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
            // Reuse the index: no selectable field is in the status.
            Document document = new Document(split.head(), split.tail(), entry.document().index());
            return Commits.await(
                    store.commit(Change.update(entry.key(), entry.modified(), document))) instanceof Outcome.Committed;
        }
    }
}
