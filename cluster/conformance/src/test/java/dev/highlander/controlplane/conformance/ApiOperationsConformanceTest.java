package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.HighlanderTest;
import io.fabric8.kubernetes.api.model.APIResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Mirrors the Kubernetes conformance tests that exercise every API operation of a kind. */
@Tag("conformance")
@HighlanderTest
@Tag("integration")
class ApiOperationsConformanceTest {
    private static final String LABEL = "special";
    private static final String CONDITION = "{\"conditions\":[{\"type\":\"Tested\",\"status\":\"True\",\"reason\":\"E2E\","
            + "\"message\":\"by a test\",\"lastTransitionTime\":\"2026-01-01T00:00:00Z\"}]}";

    /**
     * The test case for one kind.
     *
     * @param group the conformance test's group
     * @param name the conformance test's name
     * @param fields a minimal object, without apiVersion, kind and metadata
     * @param status a valid status as JSON; empty if the kind has none
     */
    private record Row(String group, String name, String version, String kind, String fields, String status) {}

    private static final List<Row> ROWS = List.of(
            new Row("API priority and fairness", "should support FlowSchema API operations",
                    "flowcontrol.apiserver.k8s.io/v1", "FlowSchema",
                    "spec: {matchingPrecedence: 10000, priorityLevelConfiguration: {name: global-default}}", CONDITION),
            new Row("API priority and fairness", "should support PriorityLevelConfiguration API operations",
                    "flowcontrol.apiserver.k8s.io/v1", "PriorityLevelConfiguration",
                    "spec: {type: Limited, limited: {nominalConcurrencyShares: 2, limitResponse: {type: Reject}}}",
                    CONDITION),
            new Row("Lease", "lease API should be available", "coordination.k8s.io/v1", "Lease",
                    "spec: {holderIdentity: holder, leaseDurationSeconds: 30, leaseTransitions: 0}", ""),
            new Row("RuntimeClass", "should support RuntimeClasses API operations", "node.k8s.io/v1", "RuntimeClass",
                    "handler: runc", ""),
            new Row("PodTemplates", "should run the lifecycle of PodTemplates", "v1", "PodTemplate",
                    "template: {spec: {containers: [{name: main, image: 'i:1'}]}}", ""),
            new Row("ConfigMap", "should run through a ConfigMap lifecycle", "v1", "ConfigMap", "data: {a: b}", ""),
            new Row("ServiceAccounts", "should run through the lifecycle of a ServiceAccount", "v1", "ServiceAccount",
                    "automountServiceAccountToken: false", ""),
            new Row("Events", "should manage the lifecycle of an event", "v1", "Event",
                    "involvedObject: {kind: Pod, name: p, namespace: default}\nreason: Tested\ntype: Normal", ""),
            new Row("Events API", "should ensure that an event can be fetched, patched, deleted, and listed",
                    "events.k8s.io/v1", "Event", """
                            eventTime: 2026-01-01T00:00:00.000000Z
                            action: Test
                            reason: Tested
                            type: Normal
                            reportingController: test-controller
                            reportingInstance: test-node
                            regarding: {kind: Pod, name: p, namespace: default}""", ""),
            new Row("Ingress API", "should support creating Ingress API operations", "networking.k8s.io/v1", "Ingress",
                    "spec: {defaultBackend: {service: {name: s, port: {number: 80}}}}",
                    "{\"loadBalancer\":{\"ingress\":[{\"ip\":\"169.1.1.1\"}]}}"),
            new Row("IngressClass API", "should support creating IngressClass API operations", "networking.k8s.io/v1",
                    "IngressClass", "spec: {controller: example.com/controller}", ""),
            new Row("EndpointSlice", "should support creating EndpointSlice API operations", "discovery.k8s.io/v1",
                    "EndpointSlice", "addressType: IPv4\nendpoints: [{addresses: [10.0.0.1]}]", ""),
            new Row("Endpoints", "should test the lifecycle of an Endpoint", "v1", "Endpoints",
                    "subsets: [{addresses: [{ip: 10.0.0.24}], ports: [{name: http, port: 80}]}]", ""),
            new Row("Services", "should delete a collection of services", "v1", "Service",
                    "spec: {type: LoadBalancer, ports: [{port: 80}]}",
                    "{\"loadBalancer\":{\"ingress\":[{\"ip\":\"203.0.113.1\",\"ipMode\":\"VIP\"}]}}"),
            new Row("CSIStorageCapacity", "should support CSIStorageCapacities API operations", "storage.k8s.io/v1",
                    "CSIStorageCapacity", "storageClassName: some\ncapacity: 1Gi", ""),
            new Row("CSINodes CSI Conformance", "should run through the lifecycle of a csinode", "storage.k8s.io/v1",
                    "CSINode", "spec: {drivers: []}", ""),
            new Row("StorageClasses CSI Conformance", "should run through the lifecycle of a StorageClass",
                    "storage.k8s.io/v1", "StorageClass", "provisioner: example.com/provisioner", ""),
            new Row("VolumeAttachment Conformance", "should run through the lifecycle of a VolumeAttachment",
                    "storage.k8s.io/v1", "VolumeAttachment",
                    "spec: {attacher: example.com, nodeName: n, source: {persistentVolumeName: v}}",
                    "{\"attached\":true}"));

    private final KubernetesClient client;

    ApiOperationsConformanceTest(KubernetesClient client) {
        this.client = client;
    }

    @TestFactory
    Stream<DynamicContainer> supportsEveryListedOperation() {
        return ROWS.stream().map(row -> DynamicContainer.dynamicContainer(row.group(),
                Stream.of(DynamicTest.dynamicTest(row.name(), () -> operate(row)))));
    }

    private void operate(Row row) {
        List<APIResource> resources = client.getApiResources(row.version()).getResources();
        APIResource resource = resources.stream()
                .filter(one -> one.getKind().equals(row.kind()) && !one.getName().contains("/")).findFirst()
                .orElseThrow();
        assertThat(resource.getVerbs()).contains("create", "delete", "deletecollection", "get", "list", "patch",
                "update", "watch");
        MixedOperation<GenericKubernetesResource, GenericKubernetesResourceList, Resource<GenericKubernetesResource>> everywhere = client
                .genericKubernetesResources(row.version(), row.kind());
        NonNamespaceOperation<GenericKubernetesResource, GenericKubernetesResourceList, Resource<GenericKubernetesResource>> all = Boolean.TRUE
                .equals(resource.getNamespaced()) ? everywhere.inNamespace("default") : everywhere;
        String object = """
                apiVersion: %s
                kind: %s
                metadata: {generateName: e2e-, labels: {%s: yes-it-is}}
                %s
                """.formatted(row.version(), row.kind(), LABEL, row.fields());
        String name = all.resource(Serialization.unmarshal(object, GenericKubernetesResource.class)).create()
                .getMetadata().getName();
        all.resource(Serialization.unmarshal(object, GenericKubernetesResource.class)).create();

        FilterWatchListDeletable<GenericKubernetesResource, GenericKubernetesResourceList, Resource<GenericKubernetesResource>> marked = all
                .withLabel(LABEL, "yes-it-is");
        assertThat(marked.list().getItems()).hasSize(2);
        assertThat(everywhere.withLabel(LABEL, "yes-it-is").list().getItems()).hasSize(2);
        Queue<String> told = new ConcurrentLinkedQueue<>();
        try (Watch _ = marked.watch(noting(told))) {
            change(all.withName(name));
            eventuallyIgnoringExceptions(() -> assertThat(told).contains("MODIFIED " + name));
            if (!row.status().isEmpty()) {
                GenericKubernetesResource status = all.withName(name).subresource("status").patch(
                        PatchContext.of(PatchType.JSON_MERGE), "{\"status\":" + row.status() + "}");
                assertThat(status.<Object>get("status"))
                        .isEqualTo(Serialization.unmarshal(row.status(), Map.class));
            }
            all.withName(name).withGracePeriod(0).delete();
            eventuallyIgnoringExceptions(() -> assertThat(told).contains("DELETED " + name));
        }
        marked.delete();
        assertThat(marked.list().getItems()).isEmpty();
    }

    private static void change(Resource<GenericKubernetesResource> one) {
        one.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"annotations\":{\"patched\":\"true\"}}}");
        GenericKubernetesResource updated = one.edit(found -> {
            found.getMetadata().getAnnotations().put("updated", "true");
            return found;
        });
        assertThat(updated.getMetadata().getAnnotations()).containsEntry("patched", "true")
                .containsEntry("updated", "true");
        assertThat(one.require()).isEqualTo(updated);
    }

    private static Watcher<GenericKubernetesResource> noting(Queue<String> told) {
        return new Watcher<>() {
            @Override
            public void eventReceived(Action action, GenericKubernetesResource object) {
                told.add(action + " " + object.getMetadata().getName());
            }

            @Override
            public void onClose(WatcherException cause) {}
        };
    }
}
