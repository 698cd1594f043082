package dev.highlander.sharding.manager;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** The admission policy that keeps the author of a ShardConfig from gaining rights through its workers. Only admission knows who the author is. */
final class AuthorPolicy {
    private static final String TEMPLATE = "workers.template";

    private final KubernetesClient client;
    private volatile boolean coversTemplates;

    AuthorPolicy(KubernetesClient client) {
        this.client = client;
    }

    /**
     * Applies the policy and its binding where they are missing or outdated.
     *
     * @throws KubernetesClientException if they cannot be read or applied
     */
    void install() {
        for (HasMetadata object : objects()) {
            HasMetadata present = client.resource(object).get();
            if (present == null || isOutdated(present)) {
                client.resource(object).fieldManager("shard-manager").forceConflicts().serverSideApply();
            }
        }
    }

    /**
     * False while the installed policy is that of version 0.2.0. It would let an author who may not create pods run any pod through a template.
     *
     * @throws KubernetesClientException if the policy cannot be read
     */
    boolean coversTemplates() {
        if (!coversTemplates) {
            coversTemplates = objects().stream().map(object -> client.resource(object).get())
                    .noneMatch(present -> present != null && isOutdated(present));
        }
        return coversTemplates;
    }

    private boolean isOutdated(HasMetadata present) {
        return present.getKind().equals("ValidatingAdmissionPolicy")
                && !client.getKubernetesSerialization().asJson(present).contains(TEMPLATE);
    }

    private List<HasMetadata> objects() {
        try (InputStream yaml = AuthorPolicy.class.getResourceAsStream("author-policy.yaml")) {
            return client.load(yaml).items();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
