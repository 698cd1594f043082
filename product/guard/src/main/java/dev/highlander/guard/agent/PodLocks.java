package dev.highlander.guard.agent;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;

/** Lets at most one agent act for a pod: by a set within this process, and by a file lock between processes. Thread-safe. */
final class PodLocks {
    /** Guarded by this. */
    private final Set<String> held = new HashSet<>();

    /** Waits until no other agent has the pod. Close the result only when all of the agent's threads have ended. */
    Closeable acquire(String podUid, Path file) throws IOException, InterruptedException {
        // First, because closing any channel to the file would drop this process's lock on it.
        enter(podUid);
        try {
            FileChannel channel = lock(file);
            return () -> {
                try {
                    channel.close();
                } finally {
                    leave(podUid);
                }
            };
        } catch (IOException | RuntimeException e) {
            leave(podUid);
            throw e;
        }
    }

    private static FileChannel lock(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            channel.lock();
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private synchronized void enter(String podUid) throws InterruptedException {
        while (!held.add(podUid)) {
            wait();
        }
    }

    private synchronized void leave(String podUid) {
        held.remove(podUid);
        notifyAll();
    }
}
