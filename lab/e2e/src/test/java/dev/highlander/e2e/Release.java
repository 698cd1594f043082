package dev.highlander.e2e;

import java.util.List;

/**
 * A Helm release of our chart and image. Its name is also its tenant, and the namespace of its workloads; the controllers are in
 * {@code NAME-system}.
 */
record Release(Cluster cluster, String name, Controllers controllers) {
    static final String CHART = "deploy/helm/k8-highlander";
    static final String TAG = "0.11.0-SNAPSHOT";
    static final String IMAGE = "k8-highlander:" + TAG;
    private static final String SHARED = "shared";
    private static final String DOCUMENTED_VALUES = "allNamespaces: true\n";

    /** Two controllers with a Lease, installed on first use and left for the next test. Give workloads names that no other test has. */
    static synchronized Release shared(Cluster cluster) {
        return cluster.client().namespaces().withName(SHARED + "-system").get() == null
                ? install(cluster, SHARED, "{replicaCount: 2}")
                : of(cluster, SHARED, "deployment");
    }

    /** Empties the cluster, and installs the chart as the manual says: three controllers on any nodes, for all namespaces. */
    static Release installAsDocumented(Cluster cluster) {
        cluster.reset();
        return install(cluster, "documented", DOCUMENTED_VALUES);
    }

    /** The manual's install, whose webhook may also read the images of a {@link VersionedRegistry}. */
    static Release installWithRegistry(Cluster cluster, String name) {
        return install(cluster, name, DOCUMENTED_VALUES + "guard: " + VersionedRegistry.GUARD_VALUES);
    }

    /** Installs the chart with values in YAML, and waits until a controller leads. */
    static Release install(Cluster cluster, String name, String values) {
        return install(cluster, CHART, name, values);
    }

    static Release install(Cluster cluster, String chart, String name, String values) {
        cluster.createNamespace(name);
        cluster.helm(
                "install %1$s %2$s -n %1$s-system --create-namespace --set fullnameOverride=%1$s,tenant=%1$s,namespace=%1$s"
                        .formatted(name, chart),
                values);
        boolean raft = cluster.client().apps().statefulSets().inNamespace(name + "-system").withName(name)
                .get() != null;
        Release release = of(cluster, name, raft ? "statefulset" : "deployment");
        release.controllers.awaitReady();
        return release;
    }

    /** Removes it and begins to remove its namespaces. */
    void uninstall() {
        Command.run("", List.of("helm", "uninstall", name, "-n", controllers.namespace())).succeeded();
        cluster.kubectl("delete namespace --wait=false " + namespace() + " " + controllers.namespace());
    }

    /** Where its workloads are. */
    String namespace() {
        return name;
    }

    /** Applies custom resources, or any other objects, in the workloads' namespace. */
    void apply(String yaml) {
        cluster.apply(namespace(), yaml);
    }

    /**
     * Replaces the {@code workloads} of the configuration file. The pods see the change within a few seconds.
     *
     * @param workloads for example {@code processes: [{name: a, image: "busybox:1.36"}]}
     */
    void setFileWorkloads(String workloads) {
        String file = cluster.client().configMaps().inNamespace(controllers.namespace()).withName(name).require()
                .getData()
                .getOrDefault("config.yaml", "");
        setFile(file.substring(0, file.indexOf("\nworkloads:")) + "\nworkloads:\n" + workloads.indent(2));
    }

    /** Replaces the whole configuration file, as {@code kubectl edit} would. */
    void setFile(String text) {
        cluster.client().configMaps().inNamespace(controllers.namespace()).withName(name).edit(map -> {
            map.getData().put("config.yaml", text);
            return map;
        });
    }

    private static Release of(Cluster cluster, String name, String kind) {
        return new Release(cluster, name, new Controllers(cluster, name + "-system", kind + "/" + name, name, name));
    }
}
