package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** deploy/shards and deploy/operators, applied as docs/shards/shards.md and docs/shards/operators.md say. */
@ExtendWith(EndToEnd.class)
@Order(EndToEnd.AFTER_SHARED)
class ShardsTest {
    private static final int ORDERS = 40;

    private final Cluster cluster;

    ShardsTest(Cluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void emptyCluster() {
        cluster.reset();
    }

    @Test
    void theManagerEmploysWorkersAcrossAHandOver() {
        installManager();
        cluster.kubectl("apply -n shop -f deploy/shards/workers.yaml");
        createConfig("minShards: 1, maxShards: 1");
        awaitKeysOn(1);

        handOver("shard-manager", "shard-manager");
        cluster.kubectl("patch shardconfig orders -n shop --type=merge -p",
                "{\"spec\":{\"minShards\":2,\"maxShards\":2}}");

        awaitKeysOn(2);
        assertNoRestarts();
    }

    @Test
    void anAuthorGainsNothingThroughWorkers() {
        installManager();
        cluster.kubectl("create role author -n shop --verb=* --resource=shardconfigs.shard.io,configmaps");
        cluster.kubectl("create rolebinding author -n shop --role=author --user=ann");
        await("the policy is in force").until(() -> applyAsAnn("keyBy: namespace/name, processor: {workloads: {}}")
                .errors().contains("spec.processor.workloads"));

        assertThat(applyAsAnn("sharded: [{apiVersion: v1, kind: Secret, namespaceSelector: {}}]").errors())
                .contains("spec.sharded[0]: the workers would read secrets in all namespaces");
        assertThat(applyAsAnn("sharded: [{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy}]").errors())
                .contains("spec.sharded[0]: the workers would read networkpolicies in this namespace");
        assertThat(applyAsAnn("metric: {url: 'http://127.0.0.1:1', query: up, target: 1}").errors())
                .contains("spec.metric.url");
        assertThat(applyAsAnn("workers: {serviceAccountName: other}").errors())
                .contains("spec.workers.serviceAccountName");
        assertThat(applyAsAnn("sharded: [" + "{apiVersion: v1, kind: ConfigMap}, ".repeat(4) + "]").succeeded())
                .contains("created");

        createConfig("minShards: 1");
        cluster.kubectl("patch shardconfig orders -n shop --as=ann --type=merge -p", "{\"spec\":{\"maxShards\":2}}");
        assertThat(cluster.tryKubectl("patch shardconfig orders -n shop --as=ann --type=merge -p",
                "{\"spec\":{\"sharded\":[{\"apiVersion\":\"v1\",\"kind\":\"Secret\"}]}}").errors())
                .contains("would read secrets");
    }

    /** The built-in worker stands in for a Java operator: both join a ShardConfig in the same way. */
    @Test
    void theRoleOfAnOperatorReplicaLetsItJoin() {
        installManager();
        createConfig("workers: {managed: false}");
        cluster.kubectl("apply -f deploy/operators/rbac.yaml");
        cluster.kubectl("create clusterrole its-own --resource=configmaps --verb=get,list,watch,create,update,delete");

        deploy("replica", 1, "shards, worker, --config, orders, --namespace, shop, --shard, replica",
                "highlander-operator-replica", "its-own");

        awaitKeysOn(1);
        assertNoRestarts();
    }

    @Test
    void theRolesForLabelsLetObjectsBeAssignedAcrossAHandOver() {
        cluster.kubectl("apply -f deploy/crds -f deploy/operators/rbac.yaml");
        cluster.kubectl("wait crds --all --for=condition=Established");
        createConfig("workers: {managed: false}");
        cluster.kubectl("create rolebinding replica -n shop --clusterrole=highlander-labelled-replica --user=replica");
        Command.run("""
                apiVersion: coordination.k8s.io/v1
                kind: Lease
                metadata: {name: a, namespace: shop, labels: {shard.io/config: orders}}
                spec: {holderIdentity: a, leaseDurationSeconds: 600}
                """, List.of("kubectl", "create", "--as=replica", "-f", "-")).succeeded();

        deploy("labels", 2, "shards, labels, --config, orders, --namespace, shop", "highlander-shard-labels",
                "highlander-shard-labels-configmaps");
        await("labelled objects").until(() -> assignedTo("a") == ORDERS);
        handOver("shop", "labels");
        createOrder(ORDERS);

        await("a label from the successor").until(() -> assignedTo("a") == ORDERS + 1);
        assertNoRestarts();
    }

    private static Command applyAsAnn(String fields) {
        return Command.run("apiVersion: shard.io/v1\nkind: ShardConfig\nmetadata: {name: mine}\nspec: {" + fields + "}",
                List.of("kubectl", "create", "-n", "shop", "--as=ann", "--dry-run=server", "-f", "-"));
    }

    private void installManager() {
        cluster.kubectl("apply --server-side -f deploy/crds");
        cluster.kubectl("apply -f deploy/shards/manager.yaml");
        cluster.kubectl("wait crds --all --for=condition=Established");
        cluster.createNamespace("shop");
    }

    private void createConfig(String fields) {
        cluster.createNamespace("shop");
        for (int i = 0; i < ORDERS; i++) {
            createOrder(i);
        }
        cluster.apply("shop", """
                apiVersion: shard.io/v1
                kind: ShardConfig
                metadata: {name: orders}
                spec: {%s,
                  sharded: [{apiVersion: v1, kind: ConfigMap, labelSelector: {matchLabels: {app: order}}}],
                  processor: {exec: {command: [bash, -c, "while read -r _; do :; done"]}}}
                """.formatted(fields));
    }

    private void createOrder(int number) {
        ConfigMap order = new ConfigMapBuilder().withNewMetadata().withName("order-" + number)
                .addToLabels("app", "order").endMetadata().build();
        cluster.client().configMaps().inNamespace("shop").resource(order).create();
    }

    /** Runs our image under an account that has these ClusterRoles. */
    private void deploy(String name, int replicas, String arguments, String... roles) {
        cluster.kubectl("create serviceaccount -n shop " + name);
        for (String role : roles) {
            cluster.kubectl("create clusterrolebinding %1$s --clusterrole=%1$s --serviceaccount=shop:%2$s"
                    .formatted(role, name));
        }
        cluster.apply("shop", """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                  replicas: %2$s
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec:
                      serviceAccountName: %1$s
                      containers: [{name: main, image: "%3$s", args: [%4$s]}]
                """.formatted(name, replicas, Release.IMAGE, arguments));
    }

    private void awaitKeysOn(int workers) {
        await("all keys on " + workers + " running workers").untilAsserted(() -> {
            List<Integer> keys = cluster.kubectl("get shardinstances -n shop -o",
                    "jsonpath={range .items[?(@.status.phase=='Running')]}0{.status.keys}{'\\n'}{end}")
                    .lines().map(Integer::valueOf).toList();
            assertThat(keys).hasSize(workers).allMatch(count -> count > 0);
            assertThat(keys.stream().mapToInt(Integer::intValue).sum()).isEqualTo(ORDERS);
        });
    }

    private int assignedTo(String replica) {
        return cluster.client().configMaps().inNamespace("shop").withLabel("shard.io/shard-orders", replica).list()
                .getItems().size();
    }

    private void handOver(String namespace, String app) {
        String leader = await("a leader").until(() -> leader(namespace, app), Optional::isPresent).orElseThrow();
        cluster.client().pods().inNamespace(namespace).withName(leader).delete();
        await("a successor").until(() -> leader(namespace, app).filter(pod -> !pod.equals(leader)).isPresent());
    }

    /** The pod that holds a Lease in kube-system. */
    private Optional<String> leader(String namespace, String app) {
        String holders = cluster.kubectl("get leases -n kube-system -o jsonpath={.items[*].spec.holderIdentity}");
        return cluster.pods(namespace, "app=" + app).stream().map(Cluster::name).filter(holders::contains).findAny();
    }

    private void assertNoRestarts() {
        assertThat(cluster.client().pods().inAnyNamespace().list().getItems())
                .filteredOn(pod -> Cluster.restarts(pod) > 0).extracting(Cluster::name).as("restarted pods").isEmpty();
    }
}
