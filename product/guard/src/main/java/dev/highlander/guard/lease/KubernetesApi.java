package dev.highlander.guard.lease;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Requests to an API server, with a bound on their time. */
@FunctionalInterface
public interface KubernetesApi {
    /**
     * Sends a request.
     *
     * @param path from the root, such as {@code /api/v1/…}
     * @param body JSON, for {@code PATCH} a merge patch; empty for none
     * @throws IOException if there is no response
     */
    Response send(String method, String path, String body) throws IOException;

    /** The content type of a request's body. */
    static String contentType(String method) {
        return method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    }

    /** The API server has responded with an error. */
    final class RejectedException extends IOException {
        private final int status;
        private final String firstCause;
        private final Duration retryAfter;

        RejectedException(int status, String message, String firstCause, Duration retryAfter) {
            super(message);
            this.status = status;
            this.firstCause = firstCause;
            this.retryAfter = retryAfter;
        }

        /** How long the API server asks the client to wait; zero if it does not. */
        public Duration retryAfter() {
            return retryAfter;
        }

        /** The reason of the first cause that the API server names, such as {@code NamespaceTerminating}; empty if it names none. */
        public String firstCause() {
            return firstCause;
        }

        /** The HTTP status. */
        public int status() {
            return status;
        }
    }

    /**
     * A response of any status.
     *
     * @param retryAfter its {@code Retry-After} header; zero if it has none
     */
    record Response(int status, String body, Duration retryAfter) {
        /** Without {@code Retry-After}. */
        public Response(int status, String body) {
            this(status, body, Duration.ZERO);
        }

        /**
         * The body of a success.
         *
         * @throws IOException with the API server's message otherwise
         */
        public String succeeded() throws IOException {
            if (status / 100 != 2) {
                Map<String, String> fields = body.startsWith("{") ? Json.flatten(body) : Map.of();
                throw new RejectedException(status, "the API server responded with " + status
                        + (fields.isEmpty() ? "" : ": " + fields.getOrDefault("/message", "")),
                        fields.getOrDefault("/details/causes/0/reason", ""), retryAfter);
            }
            return body;
        }
    }
}
