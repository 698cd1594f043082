package com.example;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;

/** The operator's work: a config map with {@code data.name} gets {@code data.greeting}. */
final class Greetings {
    private Greetings() {}

    static void reconcile(ConfigMap map, KubernetesClient client) {
        String name = map.getData().get("name");
        if (name != null && !("Hello, " + name).equals(map.getData().get("greeting"))) {
            client.resource(new ConfigMapBuilder(map).addToData("greeting", "Hello, " + name).build()).update();
            System.out.println("greeted " + name);
        }
    }
}
