package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.Exchange.Peer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.ManualTime;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two API servers on one store. The tests decide when the first one lags, and what happens just before its writes. */
class TwoServersTest {
    private static final Peer ADMIN = new Peer("test", null, new TrustedUser("admin", List.of("system:masters")));
    private static final String DEFAULT = "/api/v1/namespaces/default/";
    private static final String SERVICES = DEFAULT + "services";
    private static final String CLAIMS = "highlander:address-claims";
    private static final String PORT = "'type':'NodePort','ports':[{'port':80,'nodePort':30100}]";
    private static final String IP = "'clusterIP':'10.0.0.1','ports':[{'port':80}]";
    private static final String ANY_IP = "'ports':[{'port':80}]";

    private final ManualTime time = new ManualTime();
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    /** By collection; each runs once. */
    private final Map<String, Consumer<Change>> beforeWrite = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable View> lagging = new AtomicReference<>();
    private final ApiServerOptions options = ApiServerOptions.defaults(time)
            .withClock(InstantSource.fixed(Instant.parse("2026-01-01T00:00:00Z")))
            .withServices(ServiceAddresses.USUAL.from(10 << 24, 4));
    private final ApiServer first = ApiServer.over(controlled(), options);
    private final ApiServer second = ApiServer.over(store, options.withMetrics(new PrometheusRegistry()));

    @AfterEach
    void close() {
        first.close();
        second.close();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {PORT, IP,
        "'type':'LoadBalancer','allocateLoadBalancerNodePorts':false,'ports':[{'port':80,'nodePort':30100}]"})
    void aValueThatIsTakenAfterAdmissionIsRefused(String spec) {
        beforeWrite.put(CLAIMS, _ -> create(second, "blue", spec, 201));

        assertThat(create(first, "red", spec, 422).toString()).contains("already allocated");

        send(second, "DELETE", SERVICES + "/blue", "", 200);
        create(first, "red", spec, 201);
    }

    @ParameterizedTest
    @ValueSource(strings = {PORT, IP})
    void aValueIsReservedWhileItsServiceIsWritten(String spec) {
        beforeWrite.put("services", _ -> create(second, "blue", spec, 422));

        create(first, "red", spec, 201);

        assertThat(beforeWrite).isEmpty();
        assertThat(store.view().count(Range.collection(CLAIMS))).isZero();
    }

    @Test
    void anUpdateCannotTakeAnotherServicesPort() {
        create(first, "red", ANY_IP, 201);
        beforeWrite.put(CLAIMS, _ -> create(second, "blue", PORT, 201));

        send(first, "PATCH", SERVICES + "/red", "{'spec':{" + PORT + "}}", 422);
    }

    @Test
    void theLoserOfAnAddressGetsAnother() {
        beforeWrite.put(CLAIMS,
                claim -> create(second, "blue", "'clusterIP':'" + claim.key().name() + "'," + ANY_IP, 201));

        create(first, "red", ANY_IP, 201);

        assertThat(send(first, "GET", SERVICES, "", 200).findValuesAsText("clusterIP"))
                .containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2");
    }

    @Test
    void theClaimsOfACrashedServerExpire() {
        beforeWrite.put("services", _ -> {
            first.close();
            throw ApiStatus.timeout("crashed", 0);
        });
        create(first, "red", PORT, 504);
        create(second, "blue", PORT, 422);

        await().until(() -> {
            time.pass(Duration.ofSeconds(30));
            return store.view().count(Range.collection(CLAIMS)) == 0;
        });

        create(second, "blue", PORT, 201);
    }

    @Test
    void duplicatesOfAnEarlierVersionStayEditableAndGetWarnings() {
        create(first, "red", PORT, 201);
        Entry red = Objects.requireNonNull(store.view().get(new Key("services", "default", "red")));
        send(first, "DELETE", SERVICES + "/red", "", 200);
        create(first, "blue", PORT, 201);
        store.commit(Change.create(red.key(), red.document())).join();

        send(second, "PATCH", SERVICES + "/red", "{'metadata':{'labels':{'a':'b'}}}", 200);

        await().untilAsserted(() -> assertThat(
                send(first, "GET", DEFAULT + "events?fieldSelector=reason=PortAlreadyAllocated,type=Warning", "", 200)
                        .path("items"))
                .extracting(event -> event.at("/involvedObject/name").asText()).containsExactly("blue", "red"));
    }

    @Test
    void aQuotasLastUnitGoesToOneServer() {
        send(first, "POST", DEFAULT + "resourcequotas", "{'metadata':{'name':'q'},'spec':{'hard':{'secrets':'1'}}}",
                201);
        send(first, "PATCH", DEFAULT + "resourcequotas/q/status",
                "{'status':{'hard':{'secrets':'1'},'used':{'secrets':'0'}}}", 200);
        beforeWrite.put("resourcequotas",
                _ -> send(second, "POST", DEFAULT + "secrets", "{'metadata':{'name':'blue'}}", 201));

        send(first, "POST", DEFAULT + "secrets", "{'metadata':{'name':'red'}}", 403);
    }

    @Test
    void aBudgetsLastEvictionGoesToOneServer() {
        String budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
        for (String pod : List.of("red", "blue")) {
            send(first, "POST", DEFAULT + "pods",
                    "{'metadata':{'name':'" + pod + "'},'spec':{'containers':[{'name':'c','image':'i'}]}}", 201);
            send(first, "PATCH", DEFAULT + "pods/" + pod + "/status",
                    "{'status':{'phase':'Running','conditions':[{'type':'Ready','status':'True'}]}}", 200);
        }
        send(first, "POST", budgets, "{'metadata':{'name':'b'},'spec':{'minAvailable':1,'selector':{}}}", 201);
        send(first, "PATCH", budgets + "/b/status",
                "{'status':{'observedGeneration':1,'disruptionsAllowed':1,'currentHealthy':2,'desiredHealthy':1}}",
                200);
        String eviction = "{'apiVersion':'policy/v1','kind':'Eviction','metadata':{'name':'POD'}}";
        beforeWrite.put("poddisruptionbudgets.policy",
                _ -> send(second, "POST", DEFAULT + "pods/blue/eviction", eviction.replace("POD", "blue"), 201));

        send(first, "POST", DEFAULT + "pods/red/eviction", eviction.replace("POD", "red"), 429);
    }

    @Test
    void aLaggingServerKnowsNewAndRevokedTokensAndRoles() {
        lagging.set(store.view());
        send(second, "POST", DEFAULT + "serviceaccounts", "{'metadata':{'name':'app'}}", 201);
        String token = send(second, "POST", DEFAULT + "serviceaccounts/app/token", "{'spec':{}}", 201)
                .at("/status/token").asText();
        list(token, 403);

        lagging.set(store.view());
        send(second, "POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings",
                "{'metadata':{'name':'app'},'roleRef':{'kind':'ClusterRole','name':'cluster-admin'},'subjects':[{'kind':'ServiceAccount','name':'app'}]}",
                201);
        list(token, 200);

        lagging.set(store.view());
        send(second, "DELETE", DEFAULT + "serviceaccounts/app", "", 200);
        list(token, 401);
    }

    private Store controlled() {
        return (Store) Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[]{Store.class},
                (_, method, arguments) -> {
                    View old = lagging.get();
                    if (method.getName().equals("view") && old != null) {
                        return old;
                    } else if (method.getName().equals("latest")) {
                        lagging.set(null);
                    } else if (method.getName().equals("commit") && arguments[0] instanceof Change change) {
                        Optional.ofNullable(beforeWrite.remove(change.key().collection()))
                                .ifPresent(action -> action.accept(change));
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
    }

    private void list(String token, int expected) {
        handle(first, new RecordedExchange("GET", SERVICES, Map.of("Authorization", "Bearer " + token), new byte[0],
                new Peer("test", null, null), -1), expected);
    }

    private static ObjectNode create(ApiServer server, String name, String spec, int expected) {
        return send(server, "POST", SERVICES, "{'metadata':{'name':'" + name + "'},'spec':{" + spec + "}}", expected);
    }

    private static ObjectNode send(ApiServer server, String method, String path, String body, int expected) {
        return handle(server,
                new RecordedExchange(method, path,
                        Map.of("Content-Type",
                                method.equals("PATCH") ? "application/merge-patch+json" : "application/json"),
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8), ADMIN, -1),
                expected);
    }

    private static ObjectNode handle(ApiServer server, RecordedExchange exchange, int expected) {
        try {
            server.handler().handle(exchange);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(exchange.status()).as(exchange.answer()).isEqualTo(expected);
        return Json.readObject(exchange.answerBytes());
    }
}
