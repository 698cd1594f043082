package dev.highlander.sharding.labels;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Selection;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ApiKinds;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;

/** Writes labels and Leases, each only if it still is in the version that was decided on. */
final class LabelWrites {
    private static final int CONFLICT = 409;
    private static final int GONE = 404;

    private final KubernetesClient client;
    private final String namespace;
    private final LabelNames names;
    private final List<Selection> selections;

    LabelWrites(KubernetesClient client, String namespace, LabelNames names, ShardConfigSpec spec) {
        this.client = client;
        this.namespace = namespace;
        this.names = names;
        this.selections = spec.sharded();
    }

    /** Asks the replica that has an object to let go of it. */
    void drain(GenericKubernetesResource object) {
        ObjectNode metadata = version(object);
        metadata.putObject("labels").put(names.drain(), "true");
        patch(object, metadata);
    }

    /** Gives an object to a replica. */
    void give(GenericKubernetesResource object, Labelling.Give give) {
        ObjectNode metadata = version(object);
        metadata.putObject("labels").put(names.shard(), give.to()).putNull(names.drain());
        metadata.putObject("annotations").put(names.epoch(), Long.toString(give.epoch()));
        patch(object, metadata);
    }

    private static ObjectNode version(GenericKubernetesResource object) {
        return JsonNodeFactory.instance.objectNode().put("resourceVersion", object.getMetadata().getResourceVersion());
    }

    private void patch(GenericKubernetesResource object, ObjectNode metadata) {
        client.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE),
                JsonNodeFactory.instance.objectNode().set("metadata", metadata).toString());
    }

    /** Takes a Lease from a replica that has not renewed it. If it has, after all, nothing happens. */
    void end(Lease lease) {
        Lease ended = new LeaseBuilder(lease).editSpec().withHolderIdentity("").endSpec().build();
        unlessChanged(() -> client.resource(ended).update());
    }

    /** A Lease that has ended, for a replica that objects name and nobody knows. */
    void createEnded(String replica) {
        Lease lease = new LeaseBuilder().withNewMetadata().withName(replica).withNamespace(namespace)
                .withLabels(Map.of(ShardNames.CONFIG, names.config())).endMetadata().withNewSpec()
                .withHolderIdentity("").endSpec().build();
        unlessChanged(() -> client.resource(lease).create());
    }

    /** Removes one; returns whether it was still in that version. */
    boolean remove(Lease lease) {
        return unlessChanged(() -> client.resource(lease)
                .lockResourceVersion(lease.getMetadata().getResourceVersion()).delete());
    }

    /** Whether any object bears a replica's name, as the API server itself says. */
    boolean isNamed(String replica) {
        return selections.stream().anyMatch(selection -> {
            var kind = client.genericKubernetesResources(selection.apiVersion(), selection.kind());
            boolean everywhere = selection.namespaceSelector().isPresent()
                    || !ApiKinds.find(client, selection).orElseThrow().getNamespaced();
            return !(everywhere ? kind.inAnyNamespace() : kind.inNamespace(namespace))
                    .withLabel(names.shard(), replica).list().getItems().isEmpty();
        });
    }

    private static boolean unlessChanged(Runnable write) {
        try {
            write.run();
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT && e.getCode() != GONE) {
                throw e;
            }
            return false;
        }
    }
}
