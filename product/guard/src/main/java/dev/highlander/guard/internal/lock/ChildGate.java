package dev.highlander.guard.internal.lock;

import dev.highlander.guard.internal.NativeGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A gate that is this JVM's child, and outlives it. The command gets the JVM's environment and standard streams, and no other descriptor. */
public final class ChildGate extends GateProcess {
    private static final String PREFIX = "highlander-lock";
    private static final String BINARY = "highlander-gate";

    private final CompletableFuture<Exit> exit = new CompletableFuture<>();
    private volatile @Nullable Process process;

    private ChildGate(Path directory) {
        super(directory);
    }

    /**
     * Installs the gate, in memory if programs may run from there: a disk that hangs must not hold it up.
     *
     * @throws IOException if this build has no gate, or it cannot be run
     */
    public static ChildGate install() throws IOException {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        for (Path parent : new Path[]{Path.of("/dev/shm"), temporary}) {
            if (Files.isWritable(parent)) {
                ChildGate gate = new ChildGate(Files.createTempDirectory(parent, PREFIX));
                boolean usable = false;
                try {
                    NativeGate.install(gate.directory().resolve(BINARY));
                    usable = Files.isExecutable(gate.directory().resolve(BINARY));
                } finally {
                    if (!usable) {
                        gate.close();
                    }
                }
                if (usable) {
                    return gate;
                }
            }
        }
        throw new IOException("cannot run the gate from /dev/shm or " + temporary
                + "; set java.io.tmpdir to a writable directory that is not mounted noexec");
    }

    /**
     * Sends a signal to the gate, which passes it on. Thread-safe.
     *
     * @param name without SIG, such as {@code INT}
     */
    void signal(String name) throws IOException {
        Process gate = process;
        if (gate != null && gate.isAlive()) {
            Process _ = new ProcessBuilder("/bin/sh", "-c", "kill -s \"$0\" \"$1\"", name, Long.toString(gate.pid()))
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        }
    }

    /** Kills what a killed gate has left, which this process has adopted. Twice, for what was forked meanwhile. */
    void killOrphans() {
        for (int i = 0; i < 2; i++) {
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Override
    void start(Path argumentsFile) throws IOException {
        Subreaper.adoptOrphans();
        Process gate = new ProcessBuilder(directory().resolve(BINARY).toString(), "lock", "--run",
                argumentsFile.toString()).inheritIO().start();
        process = gate;
        var _ = gate.onExit().thenAccept(ended -> exit.complete(new Exit.Exited(ended.exitValue())));
    }

    @Override
    CompletableFuture<Exit> exit() {
        return exit;
    }

    @Override
    void terminate() {
        Process gate = process;
        if (gate != null) {
            gate.toHandle().destroy();
        }
    }

    @Override
    boolean suspended() {
        return false;
    }

    @Override
    boolean hasUnkillableOrphans() {
        return false;
    }
}
