package dev.highlander.server.saved;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.app.cli.data.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of a server's files at its last decision, which outlasts a restart. Not thread-safe. */
final class PreviousFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PreviousFiles.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private @Nullable FileDigests state;

    PreviousFiles(Path dataDirectory) {
        file = dataDirectory.resolve("workload-digests.json");
        try {
            if (Files.exists(file)) {
                Map<String, String> digests = JSON.readerForMapOf(String.class).readValue(file.toFile());
                state = new FileDigests(digests, false);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot read the previous state of the config files, so this server counts as joining error=\"{}\"",
                    e.toString());
        }
    }

    @Nullable
    FileDigests get() {
        return state;
    }

    void set(FileDigests next) {
        state = next;
        try {
            PrivateFiles.replace(file, JSON.writeValueAsBytes(new TreeMap<>(next.byName())));
        } catch (IOException e) {
            // After a restart, an older state would pass these files off as a new edit.
            boolean forgotten = file.toFile().delete();
            LOG.warn("cannot record the state of the config files olderStateDeleted={} error=\"{}\"", forgotten,
                    e.toString());
        }
    }
}
