package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;

/** Decodes API responses as informers do, at a fraction of the cost of fabric8's deserializer. */
public final class Responses {
    private Responses() {}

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
