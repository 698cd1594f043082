package dev.highlander.guard.agent;

import dev.highlander.guard.internal.api.SharedConnections;
import dev.highlander.ownership.time.TimeSource;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Runs one pod's agent for as long as its link is connected; link.c is the other side.
 *
 * <ol>
 * <li>The agent starts when its predecessor's threads have ended.
 * <li>A byte from the link stands for SIGTERM.
 * <li>A closed connection is the agent's crash: it neither releases nor grants, and the program runs on under its deadline.
 * </ol>
 */
final class AgentSession {
    /** Further lines are dropped while the link does not read, so that no renewal waits for a log. */
    private static final int MAX_QUEUED_LINES = 256;
    private static final Duration SHORT_RUN = Duration.ofSeconds(5);

    private final SocketChannel link;
    private final Map<String, String> environment;
    private final InstantSource clock;
    private final AgentScope scope = new AgentScope(this::fail);
    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final CompletableFuture<Boolean> terminated = new CompletableFuture<>();
    private volatile Closeable podLock = () -> {};

    AgentSession(SocketChannel link, Map<String, String> environment, InstantSource clock) {
        this.link = link;
        this.environment = environment;
        this.clock = clock;
    }

    /** {@code input} is the rest of what the link sends. */
    void run(InputStream input, PodLocks locks, SharedConnections connections, TimeSource time)
            throws IOException, InterruptedException {
        Thread writer = Thread.ofPlatform().daemon().name("link-writer").start(this::writeOutput);
        try {
            Thread.ofPlatform().daemon().name("link-reader").start(() -> readSignals(input));
            scope.start("agent", () -> runAgent(locks, connections, time));
            exitCode.join();
        } finally {
            scope.end();
            output.add("\0" + Character.toString(exitCode.getNow(1)));
            podLock.close();
        }
        writer.join();
    }

    private void runAgent(PodLocks locks, SharedConnections connections, TimeSource time) {
        try {
            PodFiles files = PodFiles.linkedFrom(Path.of(AgentParts.required(environment, "GUARD_ROOT")));
            podLock = locks.acquire(AgentParts.required(environment, PodLayout.Variable.POD_UID.name()),
                    files.grantVolume().resolve("agent.lock"));
            PodAgent agent = new PodAgent(environment, Optional.empty(),
                    new AgentContext(files, scope, connections, () -> {}, SHORT_RUN, this::log, time, clock));
            var _ = terminated.thenRun(() -> scope.start("shutdown", agent::terminate));
            agent.run();
            exitCode.complete(0);
        } catch (IOException | InterruptedException e) {
            fail(Thread.currentThread(), e);
        }
    }

    private void readSignals(InputStream input) {
        try {
            while (input.read() >= 0) {
                terminated.complete(true);
            }
        } catch (IOException _) {
            // The link has died with unread output.
        } finally {
            exitCode.complete(1);
        }
    }

    private void writeOutput() {
        try {
            String text;
            do {
                text = output.take();
                Channels.newOutputStream(link).write(text.getBytes(StandardCharsets.UTF_8));
            } while (!text.startsWith("\0"));
        } catch (IOException | InterruptedException _) {
            exitCode.complete(1);
        }
    }

    /** The watchdog starts another link. */
    private void fail(Thread thread, Throwable error) {
        log(AgentScope.describeExit(thread, error));
        exitCode.complete(1);
    }

    /** After the agent's end, its threads would only report their closed sockets. */
    private void log(String line) {
        if (!scope.hasEnded() && output.size() < MAX_QUEUED_LINES) {
            output.add(clock.instant() + " " + line.replace('\0', ' ') + "\n");
        }
    }
}
