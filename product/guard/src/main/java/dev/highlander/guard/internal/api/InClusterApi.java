package dev.highlander.guard.internal.api;

import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.TimeSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The API server as a pod reaches it. Thread-safe.
 *
 * <ul>
 * <li>It uses HTTP/1.1, so that a request that times out takes its connection with it. New connections resume the TLS session.
 * <li>A slow server and a dead connection look the same. So a request that has hung for most of the usual timeout is sent again on another connection, and
 * the first response counts. Every write of the agent is a compare-and-swap or idempotent.
 * <li>A request that fails on a connection which has been idle is sent again at once, as the server may have closed that.
 * <li>It reads the CA certificates again after a failure, and replaces a token that is rejected.
 * </ul>
 */
public final class InClusterApi implements KubernetesApi {
    private static final Duration WATCH = Duration.ofMinutes(1);
    private static final Duration IDLE_THREAD = Duration.ofSeconds(90);
    /** Above the largest object that etcd stores by default. */
    private static final int LONGEST_BODY = 2 << 20;
    private static final int PERCENT_UNTIL_REPEAT = 60;

    private final String server;
    private final ConnectionPool pool;
    private final AgentTokens tokens;
    private final Duration timeout;
    private final Duration slice;
    private final TimeSource time;
    /** A request has a thread of its own, so that its caller can stop waiting even during a handshake that gets no CPU. */
    private final ExecutorService senders;

    /** Takes the lines of a watch. */
    public interface Lines {
        /** Takes one. */
        void accept(String line) throws IOException;
    }

    /** What a caller does, on its own thread, while its request is pending. */
    public interface Meanwhile {
        Meanwhile NOTHING = () -> {};

        void run() throws IOException;
    }

    private interface BodyReader<T> {
        T read(HttpConnection.Response response) throws IOException;
    }

    /**
     * Connects when it is first used.
     *
     * @param authorities the file with the CA certificates
     * @param lease the lease's duration. A request may take two thirds of it, unless it is sent through {@link #within}
     */
    public InClusterApi(String host, String port, Path authorities, AgentTokens tokens, Duration lease,
            TimeSource time) throws IOException {
        this.senders = new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_THREAD.toSeconds(), TimeUnit.SECONDS,
                new SynchronousQueue<>(), Thread.ofPlatform().daemon().name("request").factory());
        this.server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        this.pool = new ConnectionPool(host, Integer.parseInt(port), authorities);
        this.tokens = tokens;
        this.timeout = lease.multipliedBy(2).dividedBy(3);
        this.slice = lease.dividedBy(30);
        this.time = time;
    }

    /** The same connections, with a timeout that is asked for at each request. */
    public KubernetesApi within(Supplier<Duration> currentTimeout) {
        return within(currentTimeout, Meanwhile.NOTHING);
    }

    /** The same, with a task that runs after each thirtieth of a lease without a response. */
    public KubernetesApi within(Supplier<Duration> currentTimeout, Meanwhile meanwhile) {
        return (method, path, body) -> send(method, path, body, currentTimeout.get(), meanwhile);
    }

    @Override
    public Response send(String method, String path, String body) throws IOException {
        return send(method, path, body, timeout, Meanwhile.NOTHING);
    }

    /** Requests a new token if one is due. */
    public void refreshToken() throws IOException {
        tokens.refresh(this::post);
    }

    /** Follows a watch for a minute, or until it breaks. */
    public void watch(String path, Lines lines) throws IOException {
        // A watch is not urgent, and a dead connection never ends by itself.
        Call call = new Call(tokens.current(this::post), "GET", path + "&timeoutSeconds=" + WATCH.toSeconds(), "",
                WATCH.plus(timeout));
        String _ = call.run(response -> {
            if (response.status() != 200) {
                return whole(response);
            }
            BufferedReader events = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8),
                    1024);
            for (String line = events.readLine(); line != null; line = events.readLine()) {
                lines.accept(line);
            }
            return new Response(200, "");
        }).succeeded();
    }

    /** Closes its connections. */
    public void close() {
        senders.shutdown();
        pool.close();
    }

    private Response send(String method, String path, String body, Duration limit, Meanwhile meanwhile)
            throws IOException {
        long start = time.nanos();
        AgentTokens.Poster inTime = (other, tokenPath, tokenRequest) -> exchange(other, "POST", tokenPath, tokenRequest,
                limit.minus(time.since(start)), meanwhile);
        String token = tokens.current(inTime);
        Response response = exchange(token, method, path, body, limit.minus(time.since(start)), meanwhile);
        if (response.status() == 401) {
            tokens.replace(token, inTime);
            return exchange(tokens.current(inTime), method, path, body, limit.minus(time.since(start)), meanwhile);
        }
        return response;
    }

    private Response post(String token, String path, String body) throws IOException {
        return exchange(token, "POST", path, body, timeout, Meanwhile.NOTHING);
    }

    private Response exchange(String token, String method, String path, String body, Duration limit,
            Meanwhile meanwhile)
            throws IOException {
        if (!limit.isPositive()) {
            throw new IOException("a request to " + server + " timed out before it was sent");
        }
        Duration untilRepeat = timeout.multipliedBy(PERCENT_UNTIL_REPEAT).dividedBy(100);
        CompletableFuture<Response> first = new CompletableFuture<>();
        List<Call> calls = new ArrayList<>();
        try {
            for (Duration wait : untilRepeat.compareTo(limit) < 0
                    ? List.of(untilRepeat, limit.minus(untilRepeat))
                    : List.of(limit)) {
                Call call = new Call(token, method, path, body, limit.plus(timeout));
                calls.add(call);
                senders.execute(() -> call.complete(first));
                Optional<Response> response = await(first, wait, meanwhile);
                if (response.isPresent()) {
                    return response.get();
                }
                pool.closeIdle();
            }
            throw new IOException("no response from " + server + " within " + limit.toMillis() + " ms");
        } catch (RejectedExecutionException e) {
            throw new IOException("the client is closed", e);
        } finally {
            calls.forEach(Call::abort);
        }
    }

    private Optional<Response> await(CompletableFuture<Response> response, Duration wait, Meanwhile meanwhile)
            throws IOException {
        Duration left = wait;
        while (left.compareTo(slice) > 0 && await(response, slice).isEmpty()) {
            long began = time.nanos();
            meanwhile.run();
            left = left.minus(slice).minus(time.since(began));
        }
        return await(response, left);
    }

    private static Optional<Response> await(CompletableFuture<Response> response, Duration wait) throws IOException {
        try {
            return Optional.of(response.get(wait.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(cause instanceof IOException ? cause.getMessage() : cause.toString(), cause);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private static Response whole(HttpConnection.Response response) throws IOException {
        byte[] body = response.body().readNBytes(LONGEST_BODY + 1);
        if (body.length > LONGEST_BODY) {
            throw new ProtocolException("the response is longer than " + LONGEST_BODY + " bytes");
        }
        // The API server sends seconds, never a date.
        return new Response(response.status(), new String(body, StandardCharsets.UTF_8),
                Optional.ofNullable(response.headers().get("retry-after")).filter(text -> text.matches("[0-9]{1,5}"))
                        .map(text -> Duration.ofSeconds(Long.parseLong(text))).orElse(Duration.ZERO));
    }

    /** One transmission of a request, which another thread can abort. */
    private final class Call {
        private final String method;
        private final String path;
        private final Map<String, String> headers;
        private final String body;
        private final Duration silence;
        // Guarded by this: both below.
        private Optional<HttpConnection> connection = Optional.empty();
        private boolean aborted;

        /** It fails after that much silence of the server. */
        Call(String token, String method, String path, String body, Duration silence) {
            this.method = method;
            this.path = path;
            this.headers = Map.of("Authorization", "Bearer " + token, "Accept", "application/json", "User-Agent",
                    "highlander-guard", "Content-Type", KubernetesApi.contentType(method));
            this.body = body;
            this.silence = silence;
        }

        void complete(CompletableFuture<Response> response) {
            try {
                response.complete(run(InClusterApi::whole));
            } catch (IOException | RuntimeException e) {
                response.completeExceptionally(e);
            }
        }

        <T> T run(BodyReader<T> reader) throws IOException {
            try {
                return reader.read(send());
            } catch (IOException e) {
                pool.reloadAuthorities();
                throw new IOException("cannot reach " + server + ": " + e, e);
            } finally {
                release();
            }
        }

        synchronized void abort() {
            aborted = true;
            connection.ifPresent(pool::abort);
        }

        private HttpConnection.Response send() throws IOException {
            HttpConnection taken = take();
            boolean wasIdle = taken.isReusable();
            try {
                return taken.send(method, path, headers, body, silence);
            } catch (IOException e) {
                if (!wasIdle) {
                    throw e;
                }
                release();
                pool.closeIdle();
                return take().send(method, path, headers, body, silence);
            }
        }

        private synchronized HttpConnection take() throws IOException {
            if (aborted) {
                throw new InterruptedIOException("the request was abandoned");
            }
            connection = Optional.of(pool.take());
            return connection.get();
        }

        private synchronized void release() {
            connection.ifPresent(pool::release);
            connection = Optional.empty();
        }
    }
}
