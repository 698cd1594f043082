package dev.highlander.controlplane.node.runtime;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Opens connections inside another network namespace. A dedicated thread enters it with setns(2) and creates the
 * socket, which stays in that namespace whichever thread uses it later.
 */
public final class PodSockets {
    private PodSockets() {}

    /**
     * Connects to a loopback port in a network namespace.
     *
     * @param namespace the namespace file, such as {@code /proc/PID/ns/net}
     * @throws IOException if nothing listens there, or entering the namespace is not permitted
     */
    public static Socket connect(Path namespace, int port) throws IOException {
        CompletableFuture<Socket> socket = new CompletableFuture<>();
        // The thread stays in that namespace, so it must not be reused.
        Thread.ofPlatform().daemon().name("node-pod-socket").start(() -> {
            try {
                enter(namespace.toString());
                socket.complete(new Socket(InetAddress.getLoopbackAddress(), port));
            } catch (IOException e) {
                socket.completeExceptionally(e);
            }
        });
        try {
            return socket.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while connecting", e);
        } catch (ExecutionException e) {
            throw new IOException(requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    @SuppressWarnings("restricted") // the launcher allows native access
    private static void enter(String namespace) throws IOException {
        Linker linker = Linker.nativeLinker();
        MethodHandle open = linker.downcallHandle(linker.defaultLookup().findOrThrow("open"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        MethodHandle setns = linker.downcallHandle(linker.defaultLookup().findOrThrow("setns"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        MethodHandle close = linker.downcallHandle(linker.defaultLookup().findOrThrow("close"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment path = arena.allocateFrom(namespace);
            int file = (int) open.invokeExact(path, 0);
            if (file < 0) {
                throw new IOException("cannot open " + namespace);
            }
            int entered = (int) setns.invokeExact(file, 0);
            int closed = (int) close.invokeExact(file);
            if (entered != 0 || closed != 0) {
                throw new IOException("cannot enter " + namespace + ": that takes root");
            }
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("unexpected exception from a native call", e);
        }
    }
}
