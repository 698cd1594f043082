package dev.highlander.guard.internal.api;

import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi.Response;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The tokens of the agent's ServiceAccount. Thread-safe.
 *
 * <ol>
 * <li>It starts with the token in the account's Secret. A pod need not have that Secret, and a cluster need not fill it; then it requests a token first.
 * <li>The Secret's token is never reissued, so it dies with the key that signed it. The agent therefore keeps requesting short-lived tokens.
 * <li>It requests them with the token of the pod's own account, which the kubelet keeps current and which dies with the pod.
 * <li>If that account may not, it requests them with a token of its own, and bound to the Secret. Deleting the Secret then revokes them all.
 * <li>Without the right to request any, it uses the Secret's.
 * </ol>
 */
public final class AgentTokens {
    private static final Duration LIFETIME = Duration.ofHours(1);
    private static final Duration REFRESH = Duration.ofMinutes(5);
    private static final Set<Integer> DENIED = Set.of(401, 403, 404);

    private final Path secretToken;
    private final Path podToken;
    private final String account;
    private final String requestPath;
    private final TimeSource time;
    private volatile Optional<String> requested = Optional.empty();
    private volatile long dueAt;

    /** Sends a POST with a token. */
    interface Poster {
        Response post(String token, String path, String body) throws IOException;
    }

    /** Neither file need exist, and either may appear later. */
    public AgentTokens(Path secretToken, Path podToken, String namespace, String account, TimeSource time) {
        this.secretToken = secretToken;
        this.podToken = podToken;
        this.account = account;
        this.requestPath = "/api/v1/namespaces/" + namespace + "/serviceaccounts/" + account + "/token";
        this.time = time;
        this.dueAt = time.nanos();
    }

    /**
     * The token for a request.
     *
     * @throws IOException if there is none, and none can be requested
     */
    String current(Poster api) throws IOException {
        Optional<String> token = held();
        if (token.isEmpty()) {
            Optional<Response> response = requestAsPod(api);
            token = held();
            if (token.isEmpty()) {
                throw noToken(response);
            }
        }
        return token.get();
    }

    /** Requests a new token if one is due. */
    void refresh(Poster api) throws IOException {
        if (time.nanos() - dueAt < 0) {
            return;
        }
        dueAt = time.nanos() + REFRESH.toNanos();
        Optional<Response> asPod = requestAsPod(api);
        if (isIssued(asPod)) {
            return;
        }
        if (read(secretToken).isEmpty()) {
            throw noToken(asPod);
        }
        Response response = request(current(api), true, api);
        // A controller that may not grant the right leaves the agent with its Secret's token.
        if (response.status() != 403) {
            String _ = response.succeeded();
        }
    }

    /**
     * Replaces a token that the API server has rejected, so that {@link #current} has another to try.
     *
     * @throws IOException if no credential is left
     */
    void replace(String rejected, Poster api) throws IOException {
        if (!held().equals(Optional.of(rejected))) {
            return;
        }
        Optional<Response> asPod = requestAsPod(api);
        // Another thread may have replaced it meanwhile.
        if (isIssued(asPod) || !held().equals(Optional.of(rejected))) {
            return;
        }
        if (asPod.isPresent() && !DENIED.contains(asPod.get().status())) {
            String _ = asPod.get().succeeded();
        }
        requested = Optional.empty();
        Optional<String> secret = read(secretToken);
        if (secret.isEmpty()) {
            throw noToken(asPod);
        }
        if (secret.get().equals(rejected)) {
            throw new IOException(
                    "the API server rejects the agent's token (401), and issues no other. If the cluster's"
                            + " signing key has changed, delete the Secret " + account + " and create it again");
        }
        dueAt = time.nanos();
    }

    private Optional<String> held() throws IOException {
        Optional<String> token = requested;
        return token.isPresent() ? token : read(secretToken);
    }

    /** Empty if the pod has no token. Kubernetes binds a token only to a pod of the same account, so this one is bound to nothing. */
    private Optional<Response> requestAsPod(Poster api) throws IOException {
        Optional<String> token = read(podToken);
        return token.isEmpty() ? Optional.empty() : Optional.of(request(token.get(), false, api));
    }

    private Response request(String token, boolean boundToSecret, Poster api) throws IOException {
        Map<String, Object> spec = new HashMap<>(Map.of("expirationSeconds", LIFETIME.toSeconds()));
        if (boundToSecret) {
            spec.put("boundObjectRef", Map.of("apiVersion", "v1", "kind", "Secret", "name", account));
        }
        Response response = api.post(token, requestPath,
                Json.write(Map.of("apiVersion", "authentication.k8s.io/v1", "kind", "TokenRequest", "spec", spec)));
        if (response.status() / 100 == 2) {
            requested = Optional.ofNullable(Json.flatten(response.body(), "status").get("/token"));
            dueAt = time.nanos() + REFRESH.toNanos();
        }
        return response;
    }

    private static boolean isIssued(Optional<Response> response) {
        return response.filter(given -> given.status() / 100 == 2).isPresent();
    }

    /** An API server that is overloaded or failing needs no remedy, and its {@code Retry-After} must reach the caller. */
    private IOException noToken(Optional<Response> asPod) {
        String reason = podToken + " is missing";
        try {
            if (asPod.isPresent()) {
                String _ = asPod.get().succeeded();
                reason = "the response has no token";
            }
        } catch (IOException e) {
            if (!DENIED.contains(asPod.orElseThrow().status())) {
                return e;
            }
            reason = String.valueOf(e.getMessage());
        }
        return new IOException("the agent has no Secret with a token of the ServiceAccount " + account
                + ", and its pod cannot request one (" + reason + "). Apply the ServiceAccount, Role and RoleBinding of"
                + " that name, and let the pod's account create its serviceaccounts/token; see \"Credentials\" in"
                + " docs/guard/guard-operations.md");
    }

    /** Empty for a file that is missing or blank. */
    private static Optional<String> read(Path file) throws IOException {
        try {
            return Optional.of(Files.readString(file).strip()).filter(token -> !token.isEmpty());
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }
}
