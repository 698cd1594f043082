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
 * Writes of whose answers little is read: at thousands of them a second, objects made of answers would be most of the cost. Blocking and thread-safe;
 * time-outs and repetitions are the client's. A body is an object of the model, a map, or JSON as a text.
 *
 * <p>All methods throw {@link KubernetesClientException} if there is no answer, or a refusal that they do not return.
 */
public final class ApiRequests {

    /** The object is missing, or its namespace. */
    public static final int NOT_FOUND = 404;

    /** The name is taken, or a precondition does not hold. */
    public static final int CONFLICT = 409;

    private static final String JSON = "application/json";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final JsonFactory PARSERS = new JsonFactoryBuilder()
            .recyclerPool(JsonRecyclerPools.newBoundedPool(4)).build();

    private final HttpClient http;
    private final KubernetesSerialization serialization;
    private final String server;
    private final int patienceMillis;

    /** Writes as this client, which stays the caller's. */
    public ApiRequests(KubernetesClient client) {
        this.http = client.getHttpClient();
        this.serialization = client.getKubernetesSerialization();
        this.patienceMillis = client.getConfiguration().getRequestTimeout();
        String url = client.getMasterUrl().toString();
        this.server = url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    }

    /** What an API server has called a new object, and at which resourceVersion it came to be. */
    public record Created(String name, String resourceVersion) {}

    /** Creates an object; returns the status code, which is a success, {@link #CONFLICT} or {@link #NOT_FOUND}. */
    public int create(String collection, Object object) {
        return code(send("POST", collection, JSON, object));
    }

    /** Creates an object; every refusal is thrown. */
    public Created createOrFail(String collection, Object object) {
        byte[] answer = post(collection, object);
        return new Created(metadataField(answer, "name"), metadataField(answer, "resourceVersion"));
    }

    /** Posts to a collection or a subresource, and returns the answer's body; every refusal is thrown. */
    public byte[] post(String path, Object body) {
        return body(send("POST", path, JSON, body));
    }

    /** Sends a merge patch, and returns the response's body; every rejection is thrown. */
    public byte[] patch(String path, Object change) {
        return body(send("PATCH", path, MERGE_PATCH, change));
    }

    /** Merges into an object or a part of it; returns as {@link #create} does. */
    public int merge(String path, Map<String, ?> change) {
        return code(send("PATCH", path, MERGE_PATCH, change));
    }

    /** Deletes an object at once, if it still is the one with that uid; returns as {@link #create} does. */
    public int delete(String path, String uid) {
        return code(send("DELETE", path, JSON, Map.of("apiVersion", "v1", "kind", "DeleteOptions",
                "gracePeriodSeconds", 0, "preconditions", Map.of("uid", uid))));
    }

    private HttpResponse<byte[]> send(String method, String path, String type, Object body) {
        HttpRequest request = http.newHttpRequestBuilder().uri(server + path)
                .method(method, type, body instanceof String json ? json : serialization.asJson(body))
                .timeout(patienceMillis, TimeUnit.MILLISECONDS).build();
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
            throw refusal(response);
        }
        return response.body();
    }

    private int code(HttpResponse<byte[]> answer) {
        if (!answer.isSuccessful() && answer.code() != NOT_FOUND && answer.code() != CONFLICT) {
            throw refusal(answer);
        }
        return answer.code();
    }

    private KubernetesClientException refusal(HttpResponse<byte[]> answer) {
        String body = new String(answer.body(), StandardCharsets.UTF_8);
        // A proxy between may answer with a page of its own.
        Status status = body.startsWith("{") ? serialization.unmarshal(body, Status.class) : new Status();
        return new KubernetesClientException(answer.request().method() + " " + answer.request().uri().getPath() + ": "
                + answer.code() + " " + Objects.requireNonNullElse(status.getMessage(), body), answer.code(), status);
    }

    /** A field of an object's metadata; what stands behind it is not read. */
    private static String metadataField(byte[] object, String field) {
        try (JsonParser parser = new FilteringParserDelegate(PARSERS.createParser(object),
                new JsonPointerBasedFilter("/metadata/" + field), TokenFilter.Inclusion.ONLY_INCLUDE_ALL, false)) {
            if (parser.nextToken() != JsonToken.VALUE_STRING) {
                throw new KubernetesClientException("the answer has no metadata." + field);
            }
            return parser.getText();
        } catch (IOException e) {
            throw new KubernetesClientException("the answer is no JSON: " + e.getMessage(), e);
        }
    }
}
