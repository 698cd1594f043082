package dev.highlander.e2e.generated;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The folder that the containers of one workload see as {@code /records}: their script, heartbeats and journal. */
record Records(Path folder) {
    static Records create(Path folder) {
        try (InputStream script = Objects
                .requireNonNull(Records.class.getResourceAsStream("/generated/container.sh"))) {
            Files.copy(script, folder.resolve("container.sh"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Records(folder);
    }

    Heartbeats heartbeats() {
        return Heartbeats.parse(completeLines("heartbeats"));
    }

    Journal journal() {
        return new Journal(completeLines("journal"));
    }

    /** Makes a container exit with 1 at its next heartbeat. */
    void crash(Instance instance) {
        write("crash-" + instance.id(), "");
    }

    void write(String name, String text) {
        try {
            Path file = folder.resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A read may see a part of the line that is being appended. */
    private List<String> completeLines(String name) {
        try {
            String text = Files.exists(folder.resolve(name)) ? Files.readString(folder.resolve(name)) : "";
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
