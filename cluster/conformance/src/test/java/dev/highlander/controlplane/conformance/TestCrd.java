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

/** A CRD for one test, in a unique API group. */
record TestCrd(KubernetesClient client, String group, String plural, String kind) {
    private static final AtomicInteger NUMBER = new AtomicInteger();
    /** A version whose schema accepts everything. */
    static final String OPEN = version("v1", "{type: object, x-kubernetes-preserve-unknown-fields: true}");

    /** Describes a CRD without creating it. */
    static TestCrd of(KubernetesClient client, String kind) {
        return new TestCrd(client, "test-" + NUMBER.incrementAndGet() + ".example.com",
                kind.toLowerCase(Locale.ROOT) + "s", kind);
    }

    /** The YAML of a storage version with this schema and a status subresource. */
    static String version(String name, String schema) {
        return "{name: " + name
                + ", served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: "
                + schema + "}}";
    }

    /** The CRD with these versions. */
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

    /** Creates the CRD and waits until it is served. */
    TestCrd define(String... versions) {
        client.resource(definition(versions)).create();
        String version = definition(versions).getSpec().getVersions().getFirst().getName();
        eventuallyIgnoringExceptions(() -> assertThat(client.raw(path(version, "default"))).isNotNull());
        return this;
    }

    /** The collection path. */
    String path(String version, String namespace) {
        return "/apis/" + group + "/" + version + "/namespaces/" + namespace + "/" + plural;
    }

    /** The CRD's name. */
    String name() {
        return plural + "." + group;
    }

    /** A client for the custom resources. */
    MixedOperation<GenericKubernetesResource, GenericKubernetesResourceList, Resource<GenericKubernetesResource>> objects(
            String version) {
        return client.genericKubernetesResources(group + "/" + version, kind);
    }

    /** The YAML of an object, with {@code rest} appended. */
    String object(String version, String name, String rest) {
        return String.join("\n", List.of("apiVersion: " + group + "/" + version, "kind: " + kind,
                "metadata: {name: " + name + ", namespace: default}", rest));
    }
}
