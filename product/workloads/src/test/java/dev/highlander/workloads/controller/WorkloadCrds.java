package dev.highlander.workloads.controller;

import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.APIResourceList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Installs the workloads' CRDs. Validating them takes longer than most tests, so that is done once in a JVM. */
final class WorkloadCrds {
    private static final List<Entry> STORED = createOnce();

    private WorkloadCrds() {}

    /** Copies the established CRDs into a cluster's store, and waits until their kinds are served. */
    static void install(TestCluster cluster) {
        STORED.forEach(entry -> cluster.store().commit(Change.create(entry.key(), entry.document())).join());
        await("the CRDs are served").pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
            APIResourceList served = cluster.client().getApiResources(CustomResources.GROUP + "/v1");
            return served != null && served.getResources().stream()
                    .filter(resource -> !resource.getName().contains("/")).count() == STORED.size();
        });
    }

    private static List<Entry> createOnce() {
        try (TestCluster cluster = TestCluster.start()) {
            CustomResources.definitions(CustomResources.GROUP).forEach(crd -> cluster.client().resource(crd).create());
            List<Entry> entries = new ArrayList<>();
            cluster.store().view().range(Range.collection("customresourcedefinitions.apiextensions.k8s.io"))
                    .forEach(entries::add);
            return List.copyOf(entries);
        }
    }
}
