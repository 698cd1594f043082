package dev.highlander.app.controller.console;

import dev.highlander.console.access.SignOutStore;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

/**
 * Keeps the sign-outs in an annotation of the tenant's interventions ConfigMap, which every controller may update. Its
 * uid is the store's id, so deleting it ends all sessions.
 *
 * @param trouble why the API server's responses may be outdated, if they may
 */
public record StoredSignOuts(KubernetesClient client, String namespace, String tenant,
        Supplier<Optional<String>> trouble) implements SignOutStore {
    private static final String ANNOTATION = "highlander.plexobject.io/sign-outs";
    private static final int MAX_ATTEMPTS = 5;

    @Override
    public void update(BinaryOperator<String> change) {
        for (int attempt = 1;; attempt++) {
            try {
                tryUpdate(change);
                return;
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void tryUpdate(BinaryOperator<String> change) {
        Optional<String> outdated = trouble.get();
        if (outdated.isPresent()) {
            throw new KubernetesClientException(outdated.get());
        }
        String name = "highlander-interventions-" + KubernetesFence.suffix(tenant);
        ConfigMap map = client.configMaps().inNamespace(namespace).withName(name).get();
        if (map == null) {
            map = client.resource(new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace(namespace)
                    .addToLabels(Marks.TENANT, tenant).endMetadata().build()).create();
        }
        String stored = new MarkedObject(map).annotation(ANNOTATION);
        String next = change.apply(map.getMetadata().getUid(), stored);
        if (!next.equals(stored)) {
            client.resource(new ConfigMapBuilder(map).editMetadata().addToAnnotations(ANNOTATION, next).endMetadata()
                    .build()).update();
        }
    }
}
