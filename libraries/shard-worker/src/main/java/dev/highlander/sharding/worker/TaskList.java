package dev.highlander.sharding.worker;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.List;

/**
 * A batch as a Kubernetes List, for exec and HTTP processors. Each item carries its lease and epoch in the annotations
 * {@value #LEASE} and {@value #EPOCH}.
 *
 * @param items annotated copies of the cached objects
 */
@JsonPropertyOrder({"apiVersion", "kind", "items"})
record TaskList(String apiVersion, String kind, List<GenericKubernetesResource> items) {
    static final String LEASE = "shard.io/lease";
    static final String EPOCH = "shard.io/epoch";

    static TaskList of(List<Task> tasks) {
        return new TaskList("v1", "List", tasks.stream().map(TaskList::stamped).toList());
    }

    private static GenericKubernetesResource stamped(Task task) {
        GenericKubernetesResource object = task.object();
        GenericKubernetesResource copy = new GenericKubernetesResource();
        copy.setApiVersion(object.getApiVersion());
        copy.setKind(object.getKind());
        copy.setMetadata(new ObjectMetaBuilder(object.getMetadata()).addToAnnotations(LEASE, task.lease().value())
                .addToAnnotations(EPOCH, task.epoch().toString()).build());
        copy.setAdditionalProperties(object.getAdditionalProperties());
        return copy;
    }
}
