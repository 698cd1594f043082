package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/** A custom resource definition for one test, with a group of its own. */
record OwnKind(KubernetesClient client, String group, String plural, String kind) {
    private static final AtomicInteger NUMBER = new AtomicInteger();
    /** A version without any demands. */
    static final String OPEN = version("v1", "{type: object, x-kubernetes-preserve-unknown-fields: true}");

    /** One of that name that is not defined yet. */
    static OwnKind of(KubernetesClient client, String kind) {
        return new OwnKind(client, "test-" + NUMBER.incrementAndGet() + ".example.com",
                kind.toLowerCase(Locale.ROOT) + "s", kind);
    }

    /** A version with a schema, in YAML; it is stored and has a status. */
    static String version(String name, String schema) {
        return "{name: " + name
                + ", served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: "
                + schema + "}}";
    }

    /** The definition with these versions. */
    CustomResourceDefinition definition(String... versions) {
        return Serialization.unmarshal("""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: %2$s.%1$s, labels: {test: %1$s}}
                spec:
                  group: %1$s
                  scope: Namespaced
                  names: {kind: %3$s, plural: %2$s}
                  versions: [%4$s]
                """.formatted(group, plural, kind, String.join(", ", versions)), CustomResourceDefinition.class);
    }

    /** Defines it and waits until it is served. */
    OwnKind define(String... versions) {
        client.resource(definition(versions)).create();
        String version = definition(versions).getSpec().getVersions().getFirst().getName();
        eventuallyIgnoringExceptions(() -> assertThat(client.raw(path(version, "default"))).isNotNull());
        return this;
    }

    /** Where its objects are. */
    String path(String version, String namespace) {
        return "/apis/" + group + "/" + version + "/namespaces/" + namespace + "/" + plural;
    }

    /** The name of its definition. */
    String name() {
        return plural + "." + group;
    }

    /** Its objects. */
    MixedOperation<GenericKubernetesResource, GenericKubernetesResourceList, Resource<GenericKubernetesResource>> objects(
            String version) {
        return client.genericKubernetesResources(group + "/" + version, kind);
    }

    /** An object as YAML; further fields follow. */
    String object(String version, String name, String rest) {
        return String.join("\n", List.of("apiVersion: " + group + "/" + version, "kind: " + kind,
                "metadata: {name: " + name + ", namespace: default}", rest));
    }
}
