package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.io.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** A file that lists attempts, such as those that a node shutdown terminated, whose containers restart without backoff. */
record AttemptList(Path file) {
    Set<Attempt> read() throws IOException {
        Set<Attempt> attempts = new HashSet<>();
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
                String[] parts = line.split("/", -1);
                if (parts.length == 3 && parts[2].matches("[0-9]{1,9}")) {
                    attempts.add(new Attempt(new PodUid(parts[0]), parts[1], Integer.parseInt(parts[2])));
                }
            }
        }
        return Set.copyOf(attempts);
    }

    void write(Collection<Attempt> attempts) throws IOException {
        AtomicFile.write(file, attempts.stream().map(attempt -> attempt + "\n").sorted().collect(Collectors.joining()));
    }
}
