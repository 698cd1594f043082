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

/** The {@link LabelSharder}'s writes to labels and Leases, each conditional on the observed resourceVersion. */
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

    /** Asks an object's owner to release it. */
    void drain(GenericKubernetesResource object) {
        ObjectNode metadata = version(object);
        metadata.putObject("labels").put(names.drain(), "true");
        patch(object, metadata);
    }

    /** Assigns an object to a replica. */
    void give(GenericKubernetesResource object, Labelling.Assign give) {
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

    /** Revokes an expired Lease. Does nothing if it was renewed meanwhile. */
    void end(Lease lease) {
        Lease ended = new LeaseBuilder(lease).editSpec().withHolderIdentity("").endSpec().build();
        unlessChanged(() -> client.resource(ended).update());
    }

    /** Creates a revoked Lease for a replica that objects name but that has no Lease. */
    void createEnded(String replica) {
        Lease lease = new LeaseBuilder().withNewMetadata().withName(replica).withNamespace(namespace)
                .withLabels(Map.of(ShardNames.CONFIG, names.config())).endMetadata().withNewSpec()
                .withHolderIdentity("").endSpec().build();
        unlessChanged(() -> client.resource(lease).create());
    }

    /** Deletes a Lease. Returns false if it has changed. */
    boolean remove(Lease lease) {
        return unlessChanged(() -> client.resource(lease)
                .lockResourceVersion(lease.getMetadata().getResourceVersion()).delete());
    }

    /** Whether any object is labelled with the replica. Bypasses the cache. */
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
