package dev.highlander.guard.agent;

import dev.highlander.guard.internal.witness.Holder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** A file in memory, which is replaced atomically. */
public record MemoryFile(Path file) implements Holder.Memory {
    @Override
    public String load() throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    @Override
    public void save(String text) throws IOException {
        Files.move(Files.writeString(file.resolveSibling(file.getFileName() + ".next"), text), file,
                StandardCopyOption.ATOMIC_MOVE);
    }
}
