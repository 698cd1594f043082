package dev.highlander.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.ShardWorker;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the ShardConfig that the replicas of an operator share, and creates it if it does not exist. */
final class OperatorConfig {
    private static final int MISSING = 404;
    private static final int THERE_ALREADY = 409;
    /** The lease duration in a new ShardConfig. Most operators use the same for leader election. */
    private static final String LEASE = "15s";

    private OperatorConfig() {}

    /**
     * Returns the settings for this replica's shard worker. Creates the ShardConfig if it does not exist.
     *
     * @param kind the kind of object that a new ShardConfig selects; empty if the operator watches its objects itself
     * @throws IllegalStateException if the ShardConfig is invalid, or cannot be read or created
     */
    static ShardWorker.Place place(KubernetesClient client, Replica replica,
            Optional<Class<? extends HasMetadata>> kind) {
        Identity identity = replica.identity();
        ShardConfig config = find(client, identity, kind);
        Problems problems = new Problems();
        ShardConfigSpec wanted = config.read(problems).orElseThrow(() -> new IllegalStateException(
                problems.list().stream().map(Problem::toString).collect(Collectors.joining("; "))));
        if (wanted.workers().map(ShardConfigSpec.Workers::managed).orElse(true)) {
            throw new IllegalStateException("ShardConfig " + identity.namespace() + "/" + identity.config()
                    + " has workers of its own; expected spec.workers.managed: false, so that an operator's replicas join");
        }
        return new ShardWorker.Place(identity, config, wanted, replica.shutdownTimeout());
    }

    private static ShardConfig find(KubernetesClient client, Identity identity,
            Optional<Class<? extends HasMetadata>> kind) {
        try {
            ShardConfig found = get(client, identity);
            return found == null ? client.resource(of(identity, kind)).create() : found;
        } catch (KubernetesClientException e) {
            ShardConfig meanwhile = e.getCode() == THERE_ALREADY ? get(client, identity) : null;
            if (meanwhile != null) {
                return meanwhile;
            }
            throw new IllegalStateException("ShardConfig " + identity.namespace() + "/" + identity.config()
                    + (e.getCode() == MISSING
                            ? " cannot be created: its CRD is not installed; install deploy/crds/shardconfigs.yaml and shardinstances.yaml"
                            : " cannot be read or created: " + e.getMessage() + "; see deploy/operators/rbac.yaml"),
                    e);
        }
    }

    private static @Nullable ShardConfig get(KubernetesClient client, Identity identity) {
        return client.resources(ShardConfig.class).inNamespace(identity.namespace()).withName(identity.config()).get();
    }

    private static ShardConfig of(Identity identity, Optional<Class<? extends HasMetadata>> kind) {
        ObjectNode spec = JsonNodeFactory.instance.objectNode().put("healthCheckInterval", LEASE);
        spec.putObject("workers").put("managed", false);
        kind.ifPresent(type -> spec.putArray("sharded").addObject().put("apiVersion", HasMetadata.getApiVersion(type))
                .put("kind", HasMetadata.getKind(type)));
        ShardConfig config = new ShardConfig();
        config.setMetadata(
                new ObjectMetaBuilder().withNamespace(identity.namespace()).withName(identity.config()).build());
        config.setSpec(spec);
        return config;
    }
}
