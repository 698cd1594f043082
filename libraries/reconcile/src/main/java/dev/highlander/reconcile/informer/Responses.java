package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.function.Consumer;

/** Decodes API responses as informers do, at a fraction of the cost of fabric8's deserializer. */
public final class Responses {
    private Responses() {}

    /**
     * Passes the objects of one page of a list to {@code sink}, in the form of {@link #read}.
     *
     * @return the continue token of the next page; empty after the last
     * @throws KubernetesClientException if the body is no such list, or one of its objects cannot be decoded
     */
    public static <T extends HasMetadata> String readPage(byte[] body, Class<T> type, Consumer<? super T> sink) {
        ResponseDecoder.Page<T> page;
        try {
            page = new ResponseDecoder<>(type, Omissions.NONE).page(body);
        } catch (IOException e) {
            throw new KubernetesClientException(
                    "the response is not a valid list of " + type.getSimpleName() + ": " + e.getMessage(), e);
        }
        if (!page.unreadable().isEmpty()) {
            throw new KubernetesClientException("cannot decode " + type.getSimpleName() + " " + page.unreadable());
        }
        page.items().forEach(sink);
        return page.next();
    }

    /**
     * Returns the object in a response. It has no {@code managedFields}, and must not be changed.
     *
     * @throws KubernetesClientException if the body is no such object
     */
    public static <T extends HasMetadata> T read(byte[] body, Class<T> type) {
        try {
            return new ResponseDecoder<>(type, Omissions.NONE).object(body);
        } catch (IOException e) {
            throw new KubernetesClientException(
                    "the response is not a valid " + type.getSimpleName() + ": " + e.getMessage(),
                    e);
        }
    }
}
