package dev.highlander.reconcile;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.filter.FilteringParserDelegate;
import com.fasterxml.jackson.core.filter.JsonPointerBasedFilter;
import com.fasterxml.jackson.core.filter.TokenFilter;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Sends requests to the API server without deserializing the responses, which would be most of the cost at thousands of
 * writes a second. Blocking and thread-safe; the client's timeouts and retries apply. A body is a model object, a map
 * or a JSON string.
 *
 * <p>All methods throw {@link KubernetesClientException} if there is no response, or an error status that they do not
 * return.
 */
public final class ApiRequests {

    /** The object or its namespace does not exist. */
    public static final int NOT_FOUND = 404;

    /** The name is taken, or a precondition does not hold. */
    public static final int CONFLICT = 409;

    private static final String JSON = "application/json";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final String STRATEGIC_MERGE_PATCH = "application/strategic-merge-patch+json";
    private static final JsonFactory PARSERS = new JsonFactoryBuilder()
            .recyclerPool(JsonRecyclerPools.newBoundedPool(4)).build();

    private final HttpClient http;
    private final KubernetesSerialization serialization;
    private final String server;
    private final int timeoutMillis;

    /** Uses the client's connections and credentials. The caller remains responsible for closing the client. */
    public ApiRequests(KubernetesClient client) {
        this.http = client.getHttpClient();
        this.serialization = client.getKubernetesSerialization();
        this.timeoutMillis = client.getConfiguration().getRequestTimeout();
        String url = client.getMasterUrl().toString();
        this.server = url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    }

    /** The name and resourceVersion that the API server assigned to a new object. */
    public record Created(String name, String resourceVersion) {}

    /** Creates an object; returns the status code, which is a success, {@link #CONFLICT} or {@link #NOT_FOUND}. */
    public int create(String collection, Object object) {
        return code(send("POST", collection, JSON, object));
    }

    /** Creates an object, and throws on any error status. */
    public Created createOrFail(String collection, Object object) {
        byte[] response = post(collection, object);
        return new Created(metadataField(response, "name"), metadataField(response, "resourceVersion"));
    }

    /** Posts to a collection or subresource and returns the response body. Throws on any error status. */
    public byte[] post(String path, Object body) {
        return body(send("POST", path, JSON, body));
    }

    /** Replaces an object or subresource and returns its new resourceVersion. Throws on any error status. */
    public String replace(String path, Object object) {
        return metadataField(put(path, object), "resourceVersion");
    }

    /** The same, but returns the response body. */
    public byte[] put(String path, Object object) {
        return body(send("PUT", path, JSON, object));
    }

    /** Sends a strategic merge patch and returns the response body. Throws on any error status. */
    public byte[] patchStrategically(String path, Object change) {
        return body(send("PATCH", path, STRATEGIC_MERGE_PATCH, change));
    }

    /** Sends a merge patch and returns the response body. Throws on any error status. */
    public byte[] patch(String path, Object change) {
        return body(send("PATCH", path, MERGE_PATCH, change));
    }

    /** Sends a merge patch to an object or subresource. Returns the status code, like {@link #create}. */
    public int merge(String path, Map<String, ?> change) {
        return code(send("PATCH", path, MERGE_PATCH, change));
    }

    /** Deletes an object with no grace period and a UID precondition. Returns the status code, like {@link #create}. */
    public int delete(String path, String uid) {
        return code(send("DELETE", path, JSON, Map.of("apiVersion", "v1", "kind", "DeleteOptions",
                "gracePeriodSeconds", 0, "preconditions", Map.of("uid", uid))));
    }

    /** Reads a path in the media type {@code accept}, and returns the response body. Throws on any error status. */
    public byte[] get(String path, String accept) {
        return body(send("GET", path, http.newHttpRequestBuilder().setHeader("Accept", accept)));
    }

    private HttpResponse<byte[]> send(String method, String path, String type, Object body) {
        return send(method, path, http.newHttpRequestBuilder().method(method, type,
                body instanceof String json ? json : serialization.asJson(body)));
    }

    private HttpResponse<byte[]> send(String method, String path, HttpRequest.Builder builder) {
        HttpRequest request = builder.uri(server + path).timeout(timeoutMillis, TimeUnit.MILLISECONDS).build();
        try {
            return http.sendAsync(request, byte[].class).get();
        } catch (ExecutionException e) {
            throw new KubernetesClientException(method + " " + path + ": " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KubernetesClientException(method + " " + path + ": interrupted", e);
        }
    }

    private byte[] body(HttpResponse<byte[]> response) {
        if (!response.isSuccessful()) {
            throw toException(response);
        }
        return response.body();
    }

    private int code(HttpResponse<byte[]> response) {
        if (!response.isSuccessful() && response.code() != NOT_FOUND && response.code() != CONFLICT) {
            throw toException(response);
        }
        return response.code();
    }

    private KubernetesClientException toException(HttpResponse<byte[]> response) {
        String body = new String(response.body(), StandardCharsets.UTF_8);
        // A proxy may respond with its own error page instead of a Status.
        Status status = body.startsWith("{") ? serialization.unmarshal(body, Status.class) : new Status();
        return new KubernetesClientException(
                response.request().method() + " " + response.request().uri().getPath() + ": "
                        + response.code() + " " + Objects.requireNonNullElse(status.getMessage(), body),
                response.code(), status);
    }

    /** Extracts one metadata field without parsing the rest of the object. */
    private static String metadataField(byte[] object, String field) {
        try (JsonParser parser = new FilteringParserDelegate(PARSERS.createParser(object),
                new JsonPointerBasedFilter("/metadata/" + field), TokenFilter.Inclusion.ONLY_INCLUDE_ALL, false)) {
            if (parser.nextToken() != JsonToken.VALUE_STRING) {
                throw new KubernetesClientException("the response has no metadata." + field);
            }
            return parser.getText();
        } catch (IOException e) {
            throw new KubernetesClientException("the response is not JSON: " + e.getMessage(), e);
        }
    }
}
