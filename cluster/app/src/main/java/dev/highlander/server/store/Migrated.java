package dev.highlander.server.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.io.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The mark that {@code store migrate} leaves on its source, which would run the jobs a second time. It names the new store, without a
 * password. A database has it among its objects, where every server finds it. A journal has it in a file beside its directory, where it
 * outlasts that directory's removal.
 */
final class Migrated {
    private static final Key KEY = new Key("highlander:cluster", "", "migrated");
    private static final String FILE = "store-migrated";

    private Migrated() {}

    static Root mark(Root objects, String newStore) {
        ObjectNode json = Json.object().put("to", newStore);
        json.putObject("metadata").put("name", KEY.name());
        SplitObject split = SplitObject.encode(json);
        return objects.after(objects.event(KEY,
                new Document(split.head(), split.tail(), new Index("", Map.of(), List.of(), Map.of()))));
    }

    static void mark(Path journal, String newStore) throws IOException {
        Files.writeString(journal.resolveSibling(FILE), newStore + "\n", StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
        AtomicFile.syncDirectory(Objects.requireNonNull(journal.toAbsolutePath().getParent()));
    }

    static Optional<Change> removal(View objects) {
        return Optional.ofNullable(objects.get(KEY)).map(mark -> Change.delete(KEY, mark.modified()));
    }

    static void unmark(Path journal) throws IOException {
        Files.deleteIfExists(journal.resolveSibling(FILE));
    }

    static void requireUnmarked(View objects, String database) {
        Entry mark = objects.get(KEY);
        if (mark != null) {
            throw refusal(database, Json.readObject(mark.bytes()).path("to").asText());
        }
    }

    static void requireUnmarked(Path journal) throws IOException {
        if (Files.exists(journal.resolveSibling(FILE))) {
            throw refusal(journal.toString(), Files.readString(journal.resolveSibling(FILE)).strip());
        }
    }

    private static UserError refusal(String oldStore, String newStore) {
        return new UserError("the objects of " + oldStore + " were migrated to " + newStore
                + ", and this older copy would run jobs a second time; use the new store (--store names a database), or bring the"
                + " objects back with \"highlander store migrate --replace\"");
    }
}
