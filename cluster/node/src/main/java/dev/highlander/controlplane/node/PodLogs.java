package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.logs.LogOptions;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Serves the {@code log} subresource of a node's pods. */
public interface PodLogs {
    /**
     * Opens a container's log.
     *
     * @param container the container's name; null for the only or default one
     * @return the log; a followed log ends when the container exits or any thread closes it
     * @throws Unavailable if there is no such log
     */
    InputStream open(String namespace, String pod, @Nullable String container, LogOptions options)
            throws Unavailable, IOException;

    /** Lists or reads the archived logs of the host program {@code KIND:NAME}; empty on a node without an archive. The query is no API. */
    default InputStream openArchive(String namespace, String workload, Map<String, String> query)
            throws Unavailable, IOException {
        return InputStream.nullInputStream();
    }

    /** The requested pod, container or log is not available. */
    final class Unavailable extends Exception {
        private static final long serialVersionUID = 1L;

        private final int status;

        /**
         * Creates the error.
         *
         * @param status the HTTP status: 400 or 404
         * @param message the kubelet's message
         */
        public Unavailable(int status, String message) {
            super(message);
            this.status = status;
        }

        /** HTTP status: 400 or 404. */
        public int status() {
            return status;
        }
    }
}
