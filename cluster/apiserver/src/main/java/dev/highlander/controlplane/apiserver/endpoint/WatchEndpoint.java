package dev.highlander.controlplane.apiserver.endpoint;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.Consistency;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WatchEvent;
import dev.highlander.controlplane.apiserver.objects.WatchFeed;
import dev.highlander.controlplane.apiserver.present.Representation;
import dev.highlander.controlplane.apiserver.present.WatchFrames;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Streams watch events as HTTP lines or WebSocket messages, until the watch times out, its CRD changes, or either side closes it. */
final class WatchEndpoint {
    private static final Duration BOOKMARK_EVERY = Duration.ofMinutes(1);
    private static final Duration LAST_BOOKMARK = Duration.ofSeconds(2);
    private static final Duration MIN_TIMEOUT = Duration.ofMinutes(30);
    private static final int GONE = 410;

    private final ObjectVerbs verbs;
    private final Registry registry;
    private final Consistency consistency;
    private final WatchFrames frames;
    private final TimeSource time;
    private final RandomGenerator random;

    WatchEndpoint(ObjectVerbs verbs, Registry registry, Consistency consistency, WatchFrames frames, TimeSource time,
            RandomGenerator random) {
        this.verbs = verbs;
        this.registry = registry;
        this.consistency = consistency;
        this.frames = frames;
        this.time = time;
        this.random = random;
    }

    void handle(RequestInfo.Resource request, Exchange exchange, ResponseWriter response, Representation representation)
            throws IOException {
        ListOptions options = ListOptions.read(request, true);
        // Drain the request body, or a client disconnect goes unnoticed.
        RequestBodies.read(exchange);
        WatchFrames.Session session = frames.session(request.kind(), representation, request.query());
        if (exchange.method().equals("HEAD")) {
            response.send(200, session.contentType(), new byte[0]);
            return;
        }
        WatchFeed feed;
        try {
            feed = verbs.watch(request.kind(), request.namespace(), options);
        } catch (StatusException e) {
            if (e.status().code() != GONE) {
                throw e;
            }
            // Like Kubernetes, start the watch and send the 410 as an ERROR event, which makes clients relist.
            send(session, exchange, response, sink -> sendError(session, e.status(), sink));
            return;
        }
        try (feed) {
            exchange.onClose(feed::close);
            send(session, exchange, response, sink -> follow(request, feed, session, options, sink));
        }
    }

    /** Opens an HTTP stream or a WebSocket, as requested, and passes it to {@code writer}. */
    private static void send(WatchFrames.Session session, Exchange exchange, ResponseWriter response,
            FrameWriter writer)
            throws IOException {
        if (exchange.wantsWebSocket()) {
            response.upgraded();
            try (Exchange.WebSocket socket = exchange.upgrade(null)) {
                writer.writeTo(new SocketSink(socket));
            }
        } else {
            try (Exchange.Stream stream = response.live(200, session.contentType())) {
                writer.writeTo(new StreamSink(stream));
            }
        }
    }

    private static void sendError(WatchFrames.Session session, ApiStatus status, Sink sink) throws IOException {
        sink.write(session.error(status));
        sink.flush();
    }

    private void follow(RequestInfo.Resource request, WatchFeed feed, WatchFrames.Session session, ListOptions options,
            Sink sink)
            throws IOException {
        Duration lifetime = options.timeout() != null
                ? options.timeout()
                : MIN_TIMEOUT.plusMillis(random.nextLong(MIN_TIMEOUT.toMillis()));
        // Close by timer, because nothing else wakes a watch without events.
        TimeSource.Cancellable end = time.after(lifetime, feed::close);
        long marked = time.nanos();
        // As in Kubernetes, a short watch gets a bookmark just before it ends, so that the next one starts from a recent revision.
        Duration interval = lifetime.compareTo(BOOKMARK_EVERY) <= 0
                && lifetime.compareTo(LAST_BOOKMARK.multipliedBy(2)) > 0
                        ? lifetime.minus(LAST_BOOKMARK)
                        : BOOKMARK_EVERY;
        try {
            while (!feed.isClosed()) {
                List<WatchEvent> events = feed.next(interval.minus(time.since(marked)));
                if (isOutdated(request) && !areDeletions(events)) {
                    return; // the client resumes, and gets these events with the new schema
                }
                for (WatchEvent event : events) {
                    sink.write(session.frame(event));
                }
                if (time.since(marked).compareTo(interval) >= 0) {
                    marked = time.nanos();
                    if (options.bookmarks() && feed.isLive()) {
                        sink.write(session.frame(feed.bookmark()));
                    }
                }
                sink.flush();
            }
        } catch (StatusException e) {
            sendError(session, e.status(), sink);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            end.cancel();
        }
    }

    /** Whether the CRD's spec has changed since the watch began. The old schema would prune its new fields. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isOutdated(RequestInfo.Resource request) {
        Kind kind = request.kind();
        if (!kind.custom()) {
            return false;
        }
        consistency.awaitDefinition(request);
        return registry.snapshot().find(kind.group(), kind.version(), kind.plural()) != kind;
    }

    /** A client could not resume for the last events of a deleted CRD. */
    private static boolean areDeletions(List<WatchEvent> events) {
        return !events.isEmpty() && events.stream().allMatch(event -> event.type() == WatchEvent.Type.DELETED);
    }

    /** Writes the frames of one watch. */
    @FunctionalInterface
    private interface FrameWriter {
        void writeTo(Sink sink) throws IOException;
    }

    /** The transport for watch frames. */
    private interface Sink {
        void write(byte[] frame) throws IOException;

        void flush() throws IOException;
    }

    private record StreamSink(Exchange.Stream stream) implements Sink {
        @Override
        public void write(byte[] frame) throws IOException {
            stream.write(frame);
        }

        @Override
        public void flush() throws IOException {
            stream.flush();
        }
    }

    private record SocketSink(Exchange.WebSocket socket) implements Sink {
        @Override
        public void write(byte[] frame) throws IOException {
            socket.sendText(frame);
        }

        @Override
        public void flush() {
            // Each frame has already been sent as its own message.
        }
    }
}
