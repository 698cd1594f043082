package dev.highlander.sharding.manager;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The admission policy that keeps the author of a ShardConfig from gaining rights through its workers. Only admission knows who the author is. */
final class AuthorPolicy {
    private static final Logger log = LoggerFactory.getLogger(AuthorPolicy.class);

    private AuthorPolicy() {}

    /** Creates the policy and its binding where they are missing. A manager that may not do so warns, and goes on. */
    static void install(KubernetesClient client) {
        try {
            for (HasMetadata object : objects(client)) {
                if (client.resource(object).get() == null) {
                    client.resource(object).fieldManager("shard-manager").serverSideApply();
                }
            }
        } catch (KubernetesClientException e) {
            log.warn(
                    "cannot find or create the admission policy authors.shard.io; without it, whoever may write a ShardConfig gets this manager's "
                            + "rights. Apply deploy/shards/manager.yaml error=\"{}\"",
                    e.getMessage());
        }
    }

    private static List<HasMetadata> objects(KubernetesClient client) {
        try (InputStream yaml = AuthorPolicy.class.getResourceAsStream("author-policy.yaml")) {
            return client.load(yaml).items();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
