package dev.highlander.server.saved;

import dev.highlander.app.controller.config.ConfigNamespaces;
import dev.highlander.workloads.base.api.KubernetesFence;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The Secret with a tenant's saved workloads. Not thread-safe. */
final class SavedSecret {
    static final String NAMESPACE = "kube-system";
    static final String KEY = "workloads.json.gz";

    private final KubernetesClient client;
    private final String name;
    private @Nullable Secret lastRead;

    SavedSecret(KubernetesClient client, String tenant) {
        this.client = client;
        this.name = nameOf(tenant);
    }

    static String nameOf(String tenant) {
        return "highlander-workloads-" + KubernetesFence.suffix(tenant);
    }

    String name() {
        return name;
    }

    /**
     * Reads the set from the store, and not from a cache.
     *
     * @throws IOException if this version cannot parse it
     */
    SavedSet read() throws IOException {
        lastRead = client.secrets().inNamespace(NAMESPACE).withName(name).get();
        return lastRead == null
                ? SavedSet.NONE
                : SavedFormat.decode(Base64.getDecoder().decode(lastRead.getData().getOrDefault(KEY, "")));
    }

    /**
     * Replaces what was last read. The API server reports a conflict if that has changed since.
     *
     * @throws IOException if the set is invalid or too large
     */
    void replace(SavedSet next) throws IOException {
        byte[] encoded = SavedFormat.encode(next);
        SavedSet _ = SavedFormat.decode(encoded);
        Secret secret = new SecretBuilder().withNewMetadata().withNamespace(NAMESPACE).withName(name)
                .addToLabels(ConfigNamespaces.LABEL, "true").endMetadata().withType("Opaque")
                .addToData(KEY, Base64.getEncoder().encodeToString(encoded)).build();
        if (lastRead == null) {
            client.resource(secret).create();
        } else {
            secret.getMetadata().setResourceVersion(lastRead.getMetadata().getResourceVersion());
            client.resource(secret).update();
        }
    }
}
