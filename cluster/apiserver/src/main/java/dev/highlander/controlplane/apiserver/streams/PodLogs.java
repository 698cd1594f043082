package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.LogRequest;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.NoSuchLogException;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code pods/log}: selects the container and opens its log on the pod's node. */
public final class PodLogs {
    private static final Logger LOG = LoggerFactory.getLogger(PodLogs.class);

    private final NodeStreams nodes;

    /** Reaches nodes through {@code nodes}. */
    public PodLogs(NodeStreams nodes) {
        this.nodes = nodes;
    }

    /**
     * Opens a log.
     *
     * @param pod the pod
     * @param query the options of {@code pods/log}
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if the container is ambiguous, unknown
     *     or not started; 422 for invalid options; 500 if the node cannot be reached
     */
    public InputStream open(ObjectNode pod, Query query) {
        String namespace = pod.path("metadata").path("namespace").asText();
        String name = pod.path("metadata").path("name").asText();
        String container = ContainerChoice.of(pod, query.get("container"));
        LogRequest request = request(namespace, name, container, query);
        String node = pod.path("spec").path("nodeName").asText();
        if (node.isEmpty()) {
            throw ApiStatus.badRequest("pod " + name + " does not have a host assigned");
        }
        try {
            return nodes.log(node, request);
        } catch (NoSuchLogException e) {
            throw ApiStatus.badRequest(e.getMessage() == null ? "there is no such log" : e.getMessage());
        } catch (IOException e) {
            throw ApiStatus.internal("the log of container " + container + " of pod " + name
                    + " cannot be read from node " + node + ": " + e.getMessage());
        }
    }

    static LogRequest request(String namespace, String pod, String container, Query query) {
        Problems problems = new Problems();
        Long sinceSeconds = query.number("sinceSeconds");
        Long tail = query.number("tailLines");
        Long limit = query.number("limitBytes");
        Instant sinceTime = time(query.get("sinceTime"));
        if (sinceSeconds != null && sinceSeconds < 1) {
            problems.invalid(FieldPath.of("sinceSeconds"), TextNode.valueOf(sinceSeconds.toString()),
                    "must be greater than 0");
        }
        if (sinceSeconds != null && sinceTime != null) {
            problems.forbidden(FieldPath.of("sinceSeconds"),
                    "at most one of `sinceTime` or `sinceSeconds` may be specified");
        }
        if (tail != null && tail < 0) {
            problems.invalid(FieldPath.of("tailLines"), tail.toString(), "must be greater than or equal to 0");
        }
        if (limit != null && limit < 1) {
            problems.invalid(FieldPath.of("limitBytes"), limit.toString(), "must be greater than 0");
        }
        if (!problems.isEmpty()) {
            throw ApiStatus.invalid("", "PodLogOptions", pod, problems.all());
        }
        return new LogRequest(namespace, pod, container, query.flag("follow"), query.flag("previous"),
                query.flag("timestamps"), sinceTime,
                // The cap of 68 years avoids overflow in time arithmetic.
                sinceSeconds == null ? null : Duration.ofSeconds(Math.min(sinceSeconds, Integer.MAX_VALUE)),
                tail == null ? -1 : tail, limit == null ? -1 : limit);
    }

    /** Streams a log to a client. */
    public static void copy(InputStream log, boolean follow, Exchange exchange, Exchange.Stream stream)
            throws IOException {
        if (follow) {
            // Reading a followed log can block forever, so close it when the client disconnects.
            exchange.onClose(() -> closeQuietly(log));
        }
        byte[] buffer = new byte[32 * 1024];
        for (int read = log.read(buffer); read >= 0; read = log.read(buffer)) {
            stream.write(Arrays.copyOf(buffer, read));
            if (log.available() == 0) {
                stream.flush();
            }
        }
    }

    private static void closeQuietly(InputStream text) {
        try {
            text.close();
        } catch (IOException e) {
            LOG.debug("event=log-not-closed-cleanly", e);
        }
    }

    private static @Nullable Instant time(String text) {
        if (text.isEmpty()) {
            return null;
        }
        OffsetDateTime time;
        try {
            time = OffsetDateTime.parse(text);
        } catch (DateTimeException e) {
            throw malformed(text);
        }
        // RFC 3339 has four digits for the year.
        if (time.getYear() < 0 || time.getYear() > 9999) {
            throw malformed(text);
        }
        return time.toInstant();
    }

    private static StatusException malformed(String sinceTime) {
        return ApiStatus.badRequest("sinceTime: Invalid value: \"" + sinceTime + "\": must be a time as in RFC 3339");
    }
}
