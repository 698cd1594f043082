package dev.highlander.sharding.worker;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Duration;

/** Makes tasks for tests. */
final class Tasks {
    private Tasks() {}

    static Task of(String name, int attempt) {
        GenericKubernetesResource object = new GenericKubernetesResource();
        object.setApiVersion("v1");
        object.setKind("ConfigMap");
        object.setMetadata(new ObjectMetaBuilder().withNamespace("n").withName(name).build());
        return new Task(object, LeaseName.of("shard.io/config/7"), new Epoch(1_000_003), "shard-a", attempt,
                Duration.ofSeconds(10));
    }
}
