package dev.highlander.workloads.clusters;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** {@link Neighbours} by way of a ConfigMap beside the tenant's fence: {@code ID.asks} and {@code ID.answered}. */
public final class NotesInCluster implements Neighbours {
    private static final String ASKS = ".asks";
    private static final String ANSWERED = ".answered";
    private static final int MOST_TRIES = 10;

    private final KubernetesClient client;
    private final String namespace;
    private final String name;

    /**
     * Notes of a tenant's controllers.
     *
     * @param namespace the controllers' own, which must exist
     * @param suffix the tenant, as fit for a name of an object
     */
    public NotesInCluster(KubernetesClient client, String namespace, String suffix) {
        this.client = client;
        this.namespace = namespace;
        this.name = "highlander-clusters-" + suffix;
    }

    @Override
    public Map<String, String> open() {
        Map<String, String> notes = read();
        Map<String, String> open = new HashMap<>();
        notes.forEach((key, question) -> {
            if (key.endsWith(ASKS)) {
                String controller = key.substring(0, key.length() - ASKS.length());
                if (!question.equals(notes.get(controller + ANSWERED))) {
                    open.put(controller, question);
                }
            }
        });
        return open;
    }

    @Override
    public void ask(String controller, String question) {
        write(controller + ASKS, question);
    }

    @Override
    public void answer(String controller, String question) {
        write(controller + ANSWERED, question);
    }

    @Override
    public boolean answered(String controller, String question) {
        return question.equals(read().get(controller + ANSWERED));
    }

    private Map<String, String> read() {
        ConfigMap seen = client.configMaps().inNamespace(namespace).withName(name).get();
        return seen == null ? Map.of() : Objects.requireNonNullElse(seen.getData(), Map.of());
    }

    private void write(String key, String value) {
        for (int i = 0; i < MOST_TRIES; i++) {
            ConfigMap seen = client.configMaps().inNamespace(namespace).withName(name).get();
            ConfigMap next = (seen == null
                    ? new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace(namespace).endMetadata()
                    : new ConfigMapBuilder(seen)).addToData(key, value).build();
            try {
                if (seen == null) {
                    client.resource(next).create();
                } else {
                    client.resource(next).update();
                }
                return;
            } catch (KubernetesClientException e) {
                if (e.getCode() != 409) {
                    throw e;
                }
            }
        }
    }
}
