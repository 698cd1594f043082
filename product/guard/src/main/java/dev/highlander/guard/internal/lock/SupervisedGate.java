package dev.highlander.guard.internal.lock;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A gate that this JVM's parent starts: the supervisor in {@code lock.c}, which has the caller's descriptors, environment and process group. Standard input
 * is a socket to it. Each message is two bytes, a type and a value; {@code lock.h} has the same list.
 */
public final class SupervisedGate extends GateProcess {
    private static final byte START = 's';
    private static final byte TERMINATE = 't';
    private static final byte FINISH = 'f';
    private static final byte EXITED = 'e';
    private static final byte KILLED = 'k';
    private static final byte UNKILLABLE = 'u';

    private final OutputStream toSupervisor = new FileOutputStream(FileDescriptor.in);
    private final CompletableFuture<Exit> exit = new CompletableFuture<>();
    private final Path supervisorStat;
    private volatile boolean unkillableOrphans;

    private SupervisedGate(Path directory, String supervisor) {
        super(directory);
        this.supervisorStat = Path.of("/proc", supervisor, "stat");
    }

    /** The gate of this process's supervisor; empty if no launcher has started it. */
    public static Optional<SupervisedGate> ofThisProcess() {
        return Optional.ofNullable(System.getProperty("highlander.lock.directory"))
                .map(directory -> new SupervisedGate(Path.of(directory),
                        System.getProperty("highlander.lock.supervisor", "self")));
    }

    /** Has the supervisor kill this JVM and exit with a code. An orderly exit would wait 300 ms for the threads that are blocked in native code. */
    public void finish(int code) {
        send(FINISH, code);
    }

    @Override
    void start(Path argumentsFile) {
        send(START, 0);
        Thread.ofPlatform().name("lock-supervisor").daemon().start(this::receive);
    }

    @Override
    CompletableFuture<Exit> exit() {
        return exit;
    }

    @Override
    void terminate() {
        send(TERMINATE, 0);
    }

    @Override
    boolean suspended() {
        try {
            String stat = Files.readString(supervisorStat, StandardCharsets.ISO_8859_1);
            return stat.startsWith(") T", stat.lastIndexOf(')'));
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    boolean hasUnkillableOrphans() {
        return unkillableOrphans;
    }

    /** The supervisor removes the directory, unless it was killed. */
    @Override
    public void close() throws IOException {
        if (exit.getNow(null) instanceof Exit.Unsupervised) {
            super.close();
        }
    }

    private void send(byte type, int value) {
        try {
            toSupervisor.write(new byte[]{type, (byte) value});
        } catch (IOException _) {
            exit.complete(new Exit.Unsupervised());
        }
    }

    private void receive() {
        InputStream in = new FileInputStream(FileDescriptor.in);
        try {
            for (int type = in.read(); type >= 0; type = in.read()) {
                int value = in.read();
                switch (type) {
                    case EXITED -> exit.complete(new Exit.Exited(value));
                    case KILLED -> exit.complete(new Exit.Killed(value));
                    case UNKILLABLE -> unkillableOrphans = true;
                    default -> throw new IOException("unknown message " + type);
                }
            }
        } catch (IOException _) {
            // A reset connection means the same as its end.
        }
        exit.complete(new Exit.Unsupervised());
    }
}
