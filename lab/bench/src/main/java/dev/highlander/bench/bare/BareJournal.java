package dev.highlander.bench.bare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The baseline server's write-ahead log: one file and one writer thread, with group commit.
 *
 * <p>Like Highlander's journal, it preallocates the file with zeros, because an fsync is cheaper if the file's length
 * does not change.
 */
final class BareJournal implements AutoCloseable {
    private static final int MAX_BATCH = 1024;
    private static final int PREALLOCATED_BYTES = 512 << 10;

    private final FileChannel file;
    private final BlockingQueue<Waiting> inbox = new ArrayBlockingQueue<>(MAX_BATCH);
    private final Thread writer;
    /** Confined to the writer thread. */
    private ByteBuffer batch = ByteBuffer.allocateDirect(1 << 20);
    private long position;
    private long allocated;

    /** A pending record, and the action to run once it is durable. */
    private static final class Waiting {
        final byte[] bytes;
        final Runnable publish;
        final CompletableFuture<Boolean> done = new CompletableFuture<>();

        Waiting(byte[] bytes, Runnable publish) {
            this.bytes = bytes;
            this.publish = publish;
        }
    }

    BareJournal(Path path) throws IOException {
        this.file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING);
        this.writer = Thread.ofPlatform().name("bare-journal").daemon().start(this::run);
    }

    /**
     * Writes a record and returns once it is on the disk and published.
     *
     * @param publish run by the journal's thread, in the order of the records; must not block
     * @throws IOException if the disk failed
     */
    void append(byte[] bytes, Runnable publish) throws IOException, InterruptedException {
        Waiting waiting = new Waiting(bytes, publish);
        inbox.put(waiting);
        try {
            waiting.done.join();
        } catch (CompletionException e) {
            throw new IOException("the journal has failed", e);
        }
    }

    private void run() {
        List<Waiting> group = new ArrayList<>();
        try {
            while (true) {
                group.clear();
                group.add(inbox.take());
                inbox.drainTo(group, MAX_BATCH - 1);
                commit(group);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void commit(List<Waiting> group) {
        try {
            write(group);
        } catch (IOException e) {
            group.forEach(waiting -> waiting.done.completeExceptionally(e));
            return;
        }
        for (Waiting waiting : group) {
            waiting.publish.run();
            waiting.done.complete(true);
        }
    }

    private void write(List<Waiting> group) throws IOException {
        int size = 0;
        for (Waiting waiting : group) {
            size += Integer.BYTES + waiting.bytes.length;
        }
        if (batch.capacity() < size) {
            batch = ByteBuffer.allocateDirect(size * 2);
        }
        if (position + size > allocated) {
            allocated = zeros(position, size + PREALLOCATED_BYTES);
        }
        batch.clear();
        for (Waiting waiting : group) {
            batch.putInt(waiting.bytes.length).put(waiting.bytes);
        }
        batch.flip();
        while (batch.hasRemaining()) {
            position += file.write(batch, position);
        }
        file.force(false);
    }

    private long zeros(long from, int size) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(size);
        long at = from;
        while (zeros.hasRemaining()) {
            at += file.write(zeros, at);
        }
        return at;
    }

    @Override
    public void close() throws IOException {
        writer.interrupt();
        try {
            writer.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        file.close();
    }
}
