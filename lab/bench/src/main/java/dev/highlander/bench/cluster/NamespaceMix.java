package dev.highlander.bench.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What the growth benchmark creates in each namespace: {@link #PODS} pods of Deployments and StatefulSets, with their Services. */
final class NamespaceMix {
    static final int PODS = 300;
    /** The label of all these namespaces. */
    static final String LABEL = "bench-growth";

    private static final String HOST = "kubernetes.io/hostname";
    private static final String ZONE = "topology.kubernetes.io/zone";
    private static final String CONFIG = """
            {"name":"config","configMap":{"name":"settings"}}""";
    private static final String SCRATCH = """
            {"name":"scratch","emptyDir":{}}""";
    private static final String CLAIM = """
            "volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{"accessModes":["ReadWriteOnce"],\
            "resources":{"requests":{"storage":"1Gi"}}}}],""";
    private static final String PARALLEL = "\"podManagementPolicy\":\"Parallel\",";
    private static final int[] SMALL_DEPLOYMENTS = {1, 1, 1, 2, 2, 2, 2, 3, 3, 3};

    private final String namespace;
    private final List<Manifest> manifests = new ArrayList<>();

    /** An object, and the collection to post it to. */
    record Manifest(String collection, String json) {}

    private NamespaceMix(String namespace) {
        this.namespace = namespace;
    }

    /** The namespace and its objects, in the order of creation. */
    static List<Manifest> of(String namespace) {
        NamespaceMix mix = new NamespaceMix(namespace);
        mix.addConfiguration();
        mix.addStatefulSets();
        mix.addDeployments();
        return List.copyOf(mix.manifests);
    }

    private void addConfiguration() {
        manifests.add(new Manifest("/api/v1/namespaces", """
                {"apiVersion":"v1","kind":"Namespace","metadata":{"name":"%s","labels":{"%s":"true"}}}"""
                .formatted(namespace, LABEL)));
        add("v1", "ConfigMap", "settings", "\"data\":{\"log-level\":\"info\",\"tenant\":\"" + namespace + "\"}");
        for (String app : List.of("web", "api", "edge")) {
            service(app, "");
        }
        for (String app : List.of("db", "queue", "cache")) {
            service(app, "\"clusterIP\":\"None\",");
        }
    }

    private void addStatefulSets() {
        statefulSet("db", 5, CLAIM, pod("db", 500, required("podAntiAffinity", "db", HOST), "config", "data"));
        statefulSet("queue", 10, PARALLEL + CLAIM, pod("queue", 250, hardSpread("queue", ZONE), "data"));
        statefulSet("cache", 15, PARALLEL, pod("cache", 200, required("podAntiAffinity", "cache", HOST), "scratch"));
    }

    private void addDeployments() {
        deployment("web", 120, pod("web", 100, "\"topologySpreadConstraints\":[" + constraint("web", ZONE, true) + ","
                + constraint("web", HOST, false) + "],", "config"));
        deployment("api", 60, pod("api", 250, """
                "affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[\
                {"matchExpressions":[{"key":"%s","operator":"In","values":["zone-0","zone-1"]}]}]}},%s},"""
                .formatted(ZONE, preferred("podAntiAffinity", "api", HOST)), "scratch"));
        deployment("worker", 50, pod("worker", 400, """
                "affinity":{"nodeAffinity":{"preferredDuringSchedulingIgnoredDuringExecution":[{"weight":50,\
                "preference":{"matchExpressions":[{"key":"%s","operator":"In","values":["zone-2"]}]}}]}},"""
                .formatted(ZONE), "config", "scratch"));
        deployment("edge", 20, pod("edge", 100, hardSpread("edge", HOST)));
        for (int i = 0; i < SMALL_DEPLOYMENTS.length; i++) {
            String rules = i % 2 == 0 ? "" : "\"affinity\":{" + preferred("podAffinity", "cache", ZONE) + "},";
            deployment("tool-" + i, SMALL_DEPLOYMENTS[i], pod("tool-" + i, 50, rules));
        }
    }

    private void service(String app, String fields) {
        add("v1", "Service", app, """
                "spec":{%s"selector":{"app":"%s"},"ports":[{"port":80,"targetPort":"main"}]}""".formatted(fields, app));
    }

    private void deployment(String app, int replicas, String pod) {
        workload("Deployment", app, replicas, "", pod);
    }

    private void statefulSet(String app, int replicas, String fields, String pod) {
        workload("StatefulSet", app, replicas, "\"serviceName\":\"" + app + "\"," + fields, pod);
    }

    private void workload(String kind, String app, int replicas, String fields, String pod) {
        add("apps/v1", kind, app, """
                "spec":{%s"replicas":%s,"selector":{"matchLabels":{"app":"%s"}},"template":%s}"""
                .formatted(fields, replicas, app, pod));
    }

    private void add(String version, String kind, String name, String fields) {
        String collection = (version.equals("v1") ? "/api/" : "/apis/") + version + "/namespaces/" + namespace + "/"
                + kind.toLowerCase(Locale.ROOT) + "s";
        manifests.add(new Manifest(collection, """
                {"apiVersion":"%s","kind":"%s","metadata":{"name":"%s"},%s}""".formatted(version, kind, name, fields)));
    }

    /** A pod template. The volume {@code data} comes from the StatefulSet's claim template. */
    private String pod(String app, int milliCpu, String rules, String... mounted) {
        List<String> mounts = new ArrayList<>();
        List<String> volumes = new ArrayList<>();
        for (String name : mounted) {
            mounts.add("{\"name\":\"" + name + "\",\"mountPath\":\"/mnt/" + name + "\"}");
            if (!name.equals("data")) {
                volumes.add(name.equals("config") ? CONFIG : SCRATCH);
            }
        }
        return """
                {"metadata":{"labels":{"app":"%s","tenant":"%s"}},"spec":{%s"volumes":[%s],"containers":[{"name":"main",\
                "image":"bench/%s:1","env":[{"name":"TENANT","value":"%s"}],"ports":[{"name":"main","containerPort":8080}],\
                "volumeMounts":[%s],"resources":{"requests":{"cpu":"%sm","memory":"%sMi"}}}]}}"""
                .formatted(app, namespace, rules, String.join(",", volumes), app, namespace, String.join(",", mounts),
                        milliCpu, 2 * milliCpu);
    }

    private static String required(String kind, String app, String topologyKey) {
        return """
                "affinity":{"%s":{"requiredDuringSchedulingIgnoredDuringExecution":[%s]}},"""
                .formatted(kind, term(app, topologyKey));
    }

    private static String preferred(String kind, String app, String topologyKey) {
        return """
                "%s":{"preferredDuringSchedulingIgnoredDuringExecution":[{"weight":100,"podAffinityTerm":%s}]}"""
                .formatted(kind, term(app, topologyKey));
    }

    private static String term(String app, String topologyKey) {
        return """
                {"topologyKey":"%s","labelSelector":{"matchLabels":{"app":"%s"}}}""".formatted(topologyKey, app);
    }

    private static String hardSpread(String app, String topologyKey) {
        return "\"topologySpreadConstraints\":[" + constraint(app, topologyKey, true) + "],";
    }

    private static String constraint(String app, String topologyKey, boolean hard) {
        return """
                {"maxSkew":1,"topologyKey":"%s","whenUnsatisfiable":"%s","labelSelector":{"matchLabels":{"app":"%s"}}}"""
                .formatted(topologyKey, hard ? "DoNotSchedule" : "ScheduleAnyway", app);
    }
}
