package dev.highlander.controlplane.store.contract;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sample documents, and shortcuts for committing changes. */
public final class Samples {
    private Samples() {}

    /** The key of a ConfigMap. */
    public static Key key(String namespace, String name) {
        return new Key("configmaps", namespace, name);
    }

    /** A document that contains the text, with every index field set. */
    public static Document document(String text) {
        return new Document(
                "{\"metadata\":{\"resourceVersion\":\"".getBytes(StandardCharsets.UTF_8),
                ("\"},\"data\":\"" + text + "\"}").getBytes(StandardCharsets.UTF_8),
                new Index("uid-" + text, Map.of("text", text), List.of("owner-" + text), Map.of("spec.text", text)));
    }

    /** The text that was passed to {@link #document}. */
    public static String text(Entry entry) {
        String whole = new String(entry.bytes(), StandardCharsets.UTF_8);
        return whole.substring(whole.indexOf("data\":\"") + 7, whole.length() - 2);
    }

    /** Submits a change and waits for its outcome. */
    public static Outcome outcome(Store store, Change change) throws Exception {
        return store.commit(change).get(60, SECONDS);
    }

    /** Commits a change that must succeed, and returns its event. */
    public static Event commit(Store store, Change change) throws Exception {
        Outcome outcome = outcome(store, change);
        if (outcome instanceof Outcome.Committed(Event event)) {
            return event;
        }
        throw new AssertionError(change.key() + " was refused: " + outcome);
    }

    /** Creates a document whose text is its key's name. */
    public static Event add(Store store, Key key) throws Exception {
        return commit(store, Change.create(key, document(key.name())));
    }

    /** Asserts that the entry is not null, and returns it. */
    public static Entry present(@Nullable Entry entry) {
        return Objects.requireNonNull(entry, "nothing stands there");
    }

    /** The names of entries, in order. */
    public static List<String> names(Iterable<Entry> entries) {
        List<String> names = new ArrayList<>();
        entries.forEach(entry -> names.add(entry.key().name()));
        return names;
    }
}
