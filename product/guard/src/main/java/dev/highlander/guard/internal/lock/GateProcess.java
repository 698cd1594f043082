package dev.highlander.guard.internal.lock;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The process of a lock's gate, and the private directory of its files. */
public abstract sealed class GateProcess implements AutoCloseable permits ChildGate, SupervisedGate {
    private final Path directory;

    /** How the gate ended. */
    sealed interface Exit {
        /** It exited with the command's code, or with one of its own. */
        record Exited(int code) implements Exit {}

        /** It was killed. Its descendants have been killed since, and none is left. */
        record Killed(int code) implements Exit {}

        /** Its supervisor was killed. The gate then kills the command, and only its status tells when that is done. */
        record Unsupervised() implements Exit {}
    }

    GateProcess(Path directory) {
        this.directory = directory;
    }

    final Path directory() {
        return directory;
    }

    /** Starts {@code highlander-gate run}. The arguments go through a file, because the JVM cannot pass on bytes that its locale does not decode. */
    final void start(List<byte[]> arguments) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] argument : arguments) {
            content.writeBytes(argument);
            content.write(0);
        }
        start(Files.write(directory.resolve("arguments"), content.toByteArray()));
    }

    abstract void start(Path argumentsFile) throws IOException;

    abstract CompletableFuture<Exit> exit();

    /** Sends SIGTERM to the gate. */
    abstract void terminate();

    /** Whether the user has suspended the lock, as with Ctrl-Z. */
    abstract boolean suspended();

    /** Whether the gate was killed and has left a process that cannot be killed. */
    abstract boolean hasUnkillableOrphans();

    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.deleteIfExists(file);
            }
        }
        Files.delete(directory);
    }
}
