package dev.highlander.compatibility;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.reflect.TypeToken;
import io.kubernetes.client.Discovery;
import io.kubernetes.client.Exec;
import io.kubernetes.client.PodLogs;
import io.kubernetes.client.PortForward;
import io.kubernetes.client.custom.V1Patch;
import io.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.kubernetes.client.extended.leaderelection.LeaderElector;
import io.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.kubernetes.client.informer.ResourceEventHandler;
import io.kubernetes.client.informer.SharedIndexInformer;
import io.kubernetes.client.informer.SharedInformerFactory;
import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.ApiException;
import io.kubernetes.client.openapi.apis.ApiextensionsV1Api;
import io.kubernetes.client.openapi.apis.CoreV1Api;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1ConfigMapList;
import io.kubernetes.client.openapi.models.V1CustomResourceDefinition;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import io.kubernetes.client.openapi.models.V1Pod;
import io.kubernetes.client.util.Config;
import io.kubernetes.client.util.PatchUtils;
import io.kubernetes.client.util.Watch;
import io.kubernetes.client.util.Yaml;
import io.kubernetes.client.util.generic.GenericKubernetesApi;
import io.kubernetes.client.util.generic.dynamic.DynamicKubernetesApi;
import io.kubernetes.client.util.generic.dynamic.DynamicKubernetesObject;
import io.kubernetes.client.util.generic.options.PatchOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code io.kubernetes:client-java}, with its informers, elections, generic and dynamic clients. */
@Timeout(120)
@ExtendWith(SharedCluster.class)
@SuppressWarnings("NullAway") // this client declares every field as nullable
@Tag("long")
class OfficialJavaClientTest {
    private final RunningCluster cluster;
    private final ApiClient client;
    private final CoreV1Api core;
    private final String here;

    OfficialJavaClientTest(RunningCluster cluster) throws IOException {
        this.cluster = cluster;
        client = Config.fromConfig(cluster.kubeconfig().toString());
        core = new CoreV1Api(client);
        here = cluster.namespace("java-client");
    }

    private static V1ConfigMap map(String name, Map<String, String> data) {
        return new V1ConfigMap().metadata(new V1ObjectMeta().name(name).putLabelsItem("app", "map")).data(data);
    }

    private V1ConfigMap patch(String format, String patch) throws ApiException {
        return PatchUtils.patch(V1ConfigMap.class,
                () -> core.patchNamespacedConfigMap("one", here, new V1Patch(patch)).fieldManager("java")
                        .buildCall(null),
                format, client);
    }

    @Test
    void anObjectIsCreatedReplacedPatchedInFourWaysAndDeleted() throws Exception {
        V1ConfigMap made = core.createNamespacedConfigMap(here, map("one", Map.of("a", "1"))).execute();
        made.putDataItem("b", "2");
        core.replaceNamespacedConfigMap("one", here, made).execute();
        ApiException conflict = catchThrowableOfType(ApiException.class,
                () -> core.replaceNamespacedConfigMap("one", here, made).execute());
        assertThat(conflict.getCode()).isEqualTo(409);
        assertThat(JsonParser.parseString(conflict.getResponseBody()).getAsJsonObject().get("reason").getAsString())
                .isEqualTo("Conflict");

        patch(V1Patch.PATCH_FORMAT_JSON_PATCH, "[{\"op\":\"remove\",\"path\":\"/data/a\"}]");
        patch(V1Patch.PATCH_FORMAT_JSON_MERGE_PATCH, "{\"data\":{\"c\":\"3\"}}");
        patch(V1Patch.PATCH_FORMAT_STRATEGIC_MERGE_PATCH, "{\"data\":{\"b\":null}}");
        V1ConfigMap applied = patch(V1Patch.PATCH_FORMAT_APPLY_YAML,
                "{apiVersion: v1, kind: ConfigMap, metadata: {name: one}, data: {d: '4'}}");
        assertThat(applied.getData()).containsExactlyInAnyOrderEntriesOf(Map.of("c", "3", "d", "4"));

        assertThat(core.deleteNamespacedConfigMap("one", here).execute().getStatus()).isEqualTo("Success");
        assertThat(catchThrowableOfType(ApiException.class,
                () -> core.readNamespacedConfigMap("one", here).execute()).getCode()).isEqualTo(404);
    }

    @Test
    void aLongListComesInPages() throws Exception {
        for (int i = 0; i < 5; i++) {
            core.createNamespacedConfigMap(here, map("page-" + i, Map.of())).execute();
        }
        List<String> names = new ArrayList<>();
        String more = null;
        do {
            V1ConfigMapList page = core.listNamespacedConfigMap(here).labelSelector("app=map").limit(2)._continue(more)
                    .execute();
            page.getItems().forEach(item -> names.add(item.getMetadata().getName()));
            more = page.getMetadata().getContinue();
        } while (more != null && !more.isEmpty());
        assertThat(names).containsExactly("page-0", "page-1", "page-2", "page-3", "page-4");
    }

    @Test
    void watchReportsAddAndDelete() throws Exception {
        String since = core.listNamespacedConfigMap(here).execute().getMetadata().getResourceVersion();
        try (Watch<V1ConfigMap> watch = Watch.createWatch(client,
                core.listNamespacedConfigMap(here).labelSelector("app=map").resourceVersion(since).watch(true)
                        .buildCall(null),
                new TypeToken<Watch.Response<V1ConfigMap>>() {}.getType())) {
            core.createNamespacedConfigMap(here, map("seen", Map.of("a", "1"))).execute();
            assertThat(watch.next()).satisfies(event -> {
                assertThat(event.type).isEqualTo("ADDED");
                assertThat(event.object.getData()).containsEntry("a", "1");
            });
            core.deleteNamespacedConfigMap("seen", here).execute();
            assertThat(watch.next().type).isEqualTo("DELETED");
        }
    }

    @Test
    void anInformerFollowsAnIndexedCopy() throws Exception {
        core.createNamespacedConfigMap(here, map("before", Map.of())).execute();
        SharedInformerFactory factory = new SharedInformerFactory(client);
        SharedIndexInformer<V1ConfigMap> informer = factory.sharedIndexInformerFor(new GenericKubernetesApi<>(
                V1ConfigMap.class, V1ConfigMapList.class, "", "v1", "configmaps", client), V1ConfigMap.class, 0, here);
        ConcurrentLinkedQueue<String> told = new ConcurrentLinkedQueue<>();
        informer.addEventHandler(new ResourceEventHandler<>() {
            @Override
            public void onAdd(V1ConfigMap added) {
                if ("map".equals(added.getMetadata().getLabels() == null
                        ? null
                        : added.getMetadata().getLabels().get("app"))) {
                    told.add("added " + added.getMetadata().getName());
                }
            }

            @Override
            public void onUpdate(V1ConfigMap before, V1ConfigMap after) {
                told.add("updated " + after.getMetadata().getName());
            }

            @Override
            public void onDelete(V1ConfigMap last, boolean unknown) {
                told.add("deleted " + last.getMetadata().getName());
            }
        });
        factory.startAllRegisteredInformers();
        try {
            eventuallyIgnoringExceptions(() -> assertThat(told).containsExactly("added before"));
            core.createNamespacedConfigMap(here, map("after", Map.of())).execute();
            eventuallyIgnoringExceptions(() -> assertThat(told).containsExactly("added before", "added after"));
            core.deleteNamespacedConfigMap("before", here).execute();
            eventuallyIgnoringExceptions(() -> assertThat(told).last().isEqualTo("deleted before"));
            assertThat(informer.getIndexer().getByKey(here + "/after")).isNotNull();
            assertThat(informer.getIndexer().getByKey(here + "/before")).isNull();
        } finally {
            factory.stopAllRegisteredInformers();
        }
    }

    @Test
    void leadershipGoesToTheNextCandidateWhenTheFirstStops() throws Exception {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch second = new CountDownLatch(1);
        LeaderElector leader = elector("first");
        Thread.ofVirtual().start(() -> leader.run(first::countDown, () -> {}));
        assertThat(first.await(60, TimeUnit.SECONDS)).isTrue();
        try (LeaderElector standby = elector("second")) {
            Thread.ofVirtual().start(() -> standby.run(second::countDown, () -> {}));
            leader.close();
            assertThat(second.await(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    private LeaderElector elector(String identity) {
        return new LeaderElector(new LeaderElectionConfig(new LeaseLock(here, "election", identity, client),
                Duration.ofSeconds(3), Duration.ofSeconds(2), Duration.ofMillis(300)));
    }

    @Test
    void aKindOfOnesOwnIsDefinedDiscoveredAndUsedWithoutItsClasses() throws Exception {
        String group = cluster.name("java") + ".example.com";
        new ApiextensionsV1Api(client).createCustomResourceDefinition(Yaml.loadAs("""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: plays.%1$s}
                spec:
                  group: %1$s
                  scope: Namespaced
                  names: {kind: Play, plural: plays, shortNames: [pl]}
                  versions:
                    - name: v1
                      served: true
                      storage: true
                      subresources: {status: {}}
                      schema:
                        openAPIV3Schema:
                          type: object
                          properties:
                            spec: {type: object, properties: {acts: {type: integer, default: 5}}}
                            status: {type: object, default: {}, properties: {seen: {type: integer}}}
                """.formatted(group), V1CustomResourceDefinition.class)).execute();
        eventuallyIgnoringExceptions(() -> assertThat(new Discovery(client).findAll(group, List.of("v1"), "v1"))
                .singleElement().satisfies(found -> {
                    assertThat(found.getKind()).isEqualTo("Play");
                    assertThat(found.getSubResources()).containsExactly("status");
                }));

        DynamicKubernetesApi plays = new DynamicKubernetesApi(group, "v1", "plays", client);
        JsonObject text = JsonParser.parseString("{\"apiVersion\":\"" + group + "/v1\",\"kind\":\"Play\",\"metadata\":"
                + "{\"name\":\"short\",\"namespace\":\"" + here + "\"},\"spec\":{}}").getAsJsonObject();
        DynamicKubernetesObject made = plays.create(new DynamicKubernetesObject(text)).throwsApiException().getObject();
        assertThat(made.getRaw().getAsJsonObject("spec").get("acts").getAsInt()).isEqualTo(5);
        PatchOptions options = new PatchOptions();
        options.setFieldManager("java");
        plays.patch(here, "short", V1Patch.PATCH_FORMAT_JSON_MERGE_PATCH, new V1Patch("{\"spec\":{\"acts\":1}}"),
                options).throwsApiException();
        JsonObject seen = new JsonObject();
        seen.addProperty("seen", 7);
        DynamicKubernetesObject after = plays.updateStatus(plays.get(here, "short").getObject(), _ -> seen)
                .throwsApiException().getObject();
        assertThat(after.getRaw().getAsJsonObject("spec").get("acts").getAsInt()).isEqualTo(1);
        assertThat(after.getRaw().getAsJsonObject("status").get("seen").getAsInt()).isEqualTo(7);
        assertThat(plays.list(here).getObject().getItems()).hasSize(1);
        assertThat(plays.delete(here, "short").isSuccess()).isTrue();
        assertThat(plays.get(here, "short").getHttpStatusCode()).isEqualTo(404);
    }

    @Test
    void aPodIsHeardCommandedAndReached() throws Exception {
        V1Pod pod = core.createNamespacedPod(here, Yaml.loadAs("""
                metadata: {name: talker}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                    - {name: main, image: none, command: [sh, -c, 'echo one; while true; do sleep 1; done']}
                """, V1Pod.class)).execute();
        eventuallyIgnoringExceptions(
                () -> assertThat(core.readNamespacedPod("talker", here).execute().getStatus().getPhase())
                        .isEqualTo("Running"));
        try (BufferedReader log = new BufferedReader(
                new InputStreamReader(new PodLogs(client).streamNamespacedPodLog(pod), UTF_8))) {
            assertThat(log.readLine()).isEqualTo("one");
        }

        Process command = new Exec(client).exec(here, "talker", new String[]{"sh", "-c", "cat; exit 3"}, true, false);
        command.getOutputStream().write("words\n".getBytes(UTF_8));
        command.getOutputStream().flush();
        assertThat(command.getInputStream().readNBytes(6)).asString(UTF_8).isEqualTo("words\n");
        command.destroy();
        Process ends = new Exec(client).exec(here, "talker", new String[]{"sh", "-c", "exit 3"}, false, false);
        assertThat(ends.waitFor()).isEqualTo(3);

        try (ServerSocket service = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> {
                try (Socket visitor = service.accept()) {
                    visitor.getOutputStream().write("from inside".getBytes(UTF_8));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            int port = service.getLocalPort();
            try (PortForward.PortForwardResult forward = new PortForward(client).forward(here, "talker",
                    List.of(port))) {
                assertThat(forward.getInputStream(port).readNBytes(11)).asString(UTF_8).isEqualTo("from inside");
            }
        }
    }
}
