package dev.highlander.controlplane.apiserver.replay;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.Exchange.Peer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests authorization: RBAC, the node authorizer and impersonation. */
class AccessTest {
    private static final String CORE = "/api/v1/namespaces/default/";
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";

    private final SystemTime time = new SystemTime("access");
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    private final ApiServer server = ApiServer.over(store, ApiServerOptions.defaults(time).withClock(now::get));

    @BeforeEach
    void makeAServiceAccount() throws IOException {
        admin("POST", CORE + "serviceaccounts", "{'metadata':{'name':'default'}}", 201);
    }

    @AfterEach
    void close() {
        server.close();
        store.close();
        time.close();
    }

    private RecordedExchange ask(TrustedUser user, String method, String path, String body, Map<String, String> more)
            throws IOException {
        Map<String, String> headers = new HashMap<>(more);
        headers.put("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json");
        headers.put("Accept", "application/json");
        RecordedExchange exchange = new RecordedExchange(method, path, headers,
                body.replace('\'', '"').getBytes(StandardCharsets.UTF_8), new Peer("test", null, user), -1);
        server.handler().handle(exchange);
        return exchange;
    }

    private ObjectNode admin(String method, String path, String body, int expected) throws IOException {
        RecordedExchange exchange = ask(new TrustedUser("admin", List.of("system:masters")), method, path, body,
                Map.of());
        assertThat(exchange.status()).as(exchange.answer()).isEqualTo(expected);
        return Json.readObject(exchange.answerBytes());
    }

    private int jane(String method, String path, String body) throws IOException {
        return ask(new TrustedUser("jane", List.of("developers")), method, path, body, Map.of()).status();
    }

    private void bind(String role, String subject) throws IOException {
        admin("POST", RBAC + "namespaces/default/rolebindings", "{'metadata':{'name':'" + role + "'},'roleRef':"
                + "{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'" + role + "'},'subjects':["
                + subject + "]}", 201);
    }

    @Test
    void aBindingCountsFromTheNextRequestOnAndEndsWithItsDeletion() throws Exception {
        assertThat(jane("GET", CORE + "pods", "")).isEqualTo(403);
        bind("view", "{'kind':'Group','name':'developers','apiGroup':'rbac.authorization.k8s.io'}");
        assertThat(jane("GET", CORE + "pods", "")).isEqualTo(200);
        assertThat(jane("GET", "/api/v1/namespaces/kube-system/pods", "")).isEqualTo(403);
        assertThat(jane("GET", CORE + "secrets", "")).isEqualTo(403);
        assertThat(jane("POST", CORE + "configmaps", "{'metadata':{'name':'a'}}")).isEqualTo(403);
        admin("DELETE", RBAC + "namespaces/default/rolebindings/view", "", 200);
        assertThat(jane("GET", CORE + "pods", "")).isEqualTo(403);
    }

    @Test
    void serviceAccountWithEditRoleReadsAndWritesButSeesNoRoles() throws Exception {
        bind("edit", "{'kind':'ServiceAccount','name':'robot','namespace':'default'}");
        TrustedUser robot = new TrustedUser("system:serviceaccount:default:robot", List.of("system:serviceaccounts"));
        assertThat(ask(robot, "GET", CORE + "configmaps", "", Map.of()).status()).isEqualTo(200);
        assertThat(ask(robot, "POST", CORE + "configmaps", "{'metadata':{'name':'a'}}", Map.of()).status())
                .isEqualTo(201);
        assertThat(ask(robot, "GET", RBAC + "namespaces/default/roles", "", Map.of()).status()).isEqualTo(403);
    }

    @Test
    void preventsPrivilegeEscalationThroughRolesAndBindings() throws Exception {
        bind("admin", "{'kind':'User','name':'jane','apiGroup':'rbac.authorization.k8s.io'}");
        String path = RBAC + "namespaces/default/roles";
        assertThat(jane("POST", path,
                "{'metadata':{'name':'reader'},'rules':[{'verbs':['get'],'apiGroups':[''],'resources':['pods']}]}"))
                .isEqualTo(201);
        assertThat(jane("POST", path,
                "{'metadata':{'name':'more'},'rules':[{'verbs':['get'],'apiGroups':['x.io'],'resources':['things']}]}"))
                .isEqualTo(403);
        assertThat(jane("POST", RBAC + "namespaces/default/rolebindings",
                "{'metadata':{'name':'all'},'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole',"
                        + "'name':'cluster-admin'},'subjects':[{'kind':'User','name':'jane',"
                        + "'apiGroup':'rbac.authorization.k8s.io'}]}"))
                .isEqualTo(403);
    }

    @Test
    void askingAsAnotherNeedsPermissionAndGivesTheOthersRights() throws Exception {
        bind("view", "{'kind':'User','name':'jane','apiGroup':'rbac.authorization.k8s.io'}");
        TrustedUser admin = new TrustedUser("admin", List.of("system:masters"));
        Map<String, String> asJane = Map.of("Impersonate-User", "jane");
        assertThat(ask(admin, "GET", CORE + "pods", "", asJane).status()).isEqualTo(200);
        assertThat(ask(admin, "GET", CORE + "secrets", "", asJane).status()).isEqualTo(403);
        RecordedExchange refused = ask(new TrustedUser("joe", List.of()), "GET", CORE + "pods", "", asJane);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.answer()).contains("cannot impersonate resource \\\"users\\\"");
        assertThat(ask(admin, "GET", CORE + "pods", "", Map.of("Impersonate-Group", "x")).status()).isEqualTo(400);
    }

    @Test
    void nodeAccessesOnlyItselfAndObjectsOfItsPods() throws Exception {
        for (String name : List.of("needed", "other")) {
            admin("POST", CORE + "secrets", "{'metadata':{'name':'" + name + "'}}", 201);
        }
        admin("POST", CORE + "pods", "{'metadata':{'name':'p'},'spec':{'nodeName':'a','containers':[{'name':'main',"
                + "'image':'i','envFrom':[{'secretRef':{'name':'needed'}}]}]}}", 201);
        TrustedUser a = new TrustedUser("system:node:a", List.of("system:nodes"));
        TrustedUser b = new TrustedUser("system:node:b", List.of("system:nodes"));
        assertThat(ask(a, "GET", CORE + "secrets/needed", "", Map.of()).status()).isEqualTo(200);
        assertThat(ask(a, "GET", CORE + "secrets/other", "", Map.of()).status()).isEqualTo(403);
        assertThat(ask(a, "GET", CORE + "secrets", "", Map.of()).status()).isEqualTo(403);
        assertThat(ask(a, "GET", CORE + "secrets?fieldSelector=metadata.name%3Dneeded", "", Map.of()).status())
                .isEqualTo(200);
        assertThat(ask(a, "GET", CORE + "secrets?fieldSelector=metadata.name%3Dother", "", Map.of()).status())
                .isEqualTo(403);
        assertThat(ask(b, "GET", CORE + "secrets/needed", "", Map.of()).status()).isEqualTo(403);
        assertThat(ask(b, "DELETE", CORE + "pods/p", "", Map.of()).status()).isEqualTo(403);
        assertThat(ask(a, "GET", "/api/v1/pods?fieldSelector=spec.nodeName%3Da", "", Map.of()).status()).isEqualTo(200);
        assertThat(ask(a, "GET", "/api/v1/pods", "", Map.of()).status()).isEqualTo(403);
        assertThat(ask(a, "POST", "/api/v1/nodes", "{'metadata':{'name':'a'}}", Map.of()).status()).isEqualTo(201);
        assertThat(ask(b, "DELETE", "/api/v1/nodes/a", "", Map.of()).status()).isEqualTo(403);
    }

    @Test
    void aNodeWritesOnlyTheLeasesOfItsServerAndTheLocksOfItsPrograms() throws Exception {
        String leases = "/apis/coordination.k8s.io/v1/namespaces/";
        for (String name : List.of("wanted", "other")) {
            admin("POST", leases + "default/leases", "{'metadata':{'name':'" + name + "'}}", 201);
        }
        admin("POST", CORE + "pods", "{'metadata':{'name':'p'},'spec':{'nodeName':'a','containers':[{'name':'main',"
                + "'image':'i','env':[{'name':'HIGHLANDER_HOST_LOCK','value':'wanted,15000,0,'}]}]}}", 201);
        TrustedUser a = new TrustedUser("system:node:a", List.of("system:nodes"));
        TrustedUser b = new TrustedUser("system:node:b", List.of("system:nodes"));
        String patch = "{'spec':{'holderIdentity':'p'}}";
        String server = "server.a.1f-15000-0";
        String created = "{'metadata':{'name':'" + server + "'}}";

        assertThat(ask(a, "PATCH", leases + "default/leases/wanted", patch, Map.of()).status()).isEqualTo(200);
        assertThat(ask(a, "PATCH", leases + "default/leases/other", patch, Map.of()).status()).isEqualTo(403);
        assertThat(ask(a, "DELETE", leases + "default/leases/wanted", "", Map.of()).status()).isEqualTo(403);
        assertThat(ask(b, "PATCH", leases + "default/leases/wanted", patch, Map.of()).status()).isEqualTo(403);
        assertThat(ask(b, "PUT", leases + "kube-system/leases/" + server, created, Map.of()).status()).isEqualTo(403);
        assertThat(ask(a, "PUT", leases + "kube-system/leases/" + server, created, Map.of()).status()).isEqualTo(201);
    }

    @Test
    void aStartRepairsDefaultRolesUnlessTheyOptOut() throws Exception {
        String extra = "{'verbs':['get'],'nonResourceURLs':['/metrics']}";
        admin("PATCH", RBAC + "clusterroles/system:discovery", "{'rules':[" + extra + "]}", 200);
        admin("PATCH", RBAC + "clusterrolebindings/system:discovery", "{'subjects':null}", 200);
        admin("PATCH", RBAC + "clusterroles/view", "{'metadata':{'labels':null},'aggregationRule':null}", 200);
        admin("PATCH", RBAC + "clusterroles/system:basic-user",
                "{'metadata':{'annotations':{'rbac.authorization.kubernetes.io/autoupdate':'false'}},'rules':null}",
                200);
        admin("DELETE", RBAC + "clusterrolebindings/system:monitoring", "", 200);
        admin("POST", RBAC + "clusterrolebindings",
                "{'metadata':{'name':'system:monitoring'},'roleRef':{'kind':'ClusterRole','name':'edit'}}", 201);
        bind("edit", "{'kind':'User','name':'jane'}");
        assertThat(List.of(jane("GET", "/apis", ""), jane("GET", CORE + "pods", ""))).containsOnly(403);

        ApiServer.over(store, ApiServerOptions.defaults(time)).close();

        assertThat(List.of(jane("GET", "/apis", ""), jane("GET", CORE + "pods", ""), jane("GET", "/metrics", "")))
                .containsOnly(200);
        assertThat(admin("GET", RBAC + "clusterroles/system:basic-user", "", 200).path("rules")).isEmpty();
        assertThat(admin("GET", RBAC + "clusterrolebindings/system:monitoring", "", 200).at("/roleRef/name").asText())
                .isEqualTo("system:monitoring");
    }

    @Test
    void aStartLeavesIntactRolesAlone() throws Exception {
        for (String plural : List.of("clusterroles", "clusterrolebindings")) {
            var before = admin("GET", RBAC + plural, "", 200).path("items");
            ApiServer.over(store, ApiServerOptions.defaults(time)).close();
            assertThat(admin("GET", RBAC + plural, "", 200).path("items")).isEqualTo(before);
        }
    }

    @Test
    void aFinalizerKeepsTheTokensOfADeletedAccountValidForOnlyAMinute() throws Exception {
        admin("POST", CORE + "serviceaccounts", "{'metadata':{'name':'held','finalizers':['example.com/f']}}", 201);
        String token = admin("POST", CORE + "serviceaccounts/held/token", "{'spec':{}}", 201).at("/status/token")
                .asText();
        String review = "{'spec':{'token':'" + token + "'}}";
        String reviews = "/apis/authentication.k8s.io/v1/tokenreviews";
        admin("DELETE", CORE + "serviceaccounts/held", "", 200);
        assertThat(admin("POST", reviews, review, 201).at("/status/authenticated").asBoolean()).isTrue();

        now.set(now.get().plusSeconds(61));

        assertThat(admin("POST", reviews, review, 201).at("/status/authenticated").asBoolean()).isFalse();
    }

    @Test
    void aNodeCannotListThePodsOfOtherNodesByASimilarSelector() throws Exception {
        TrustedUser node = new TrustedUser("system:node:n1", List.of("system:nodes"));
        for (String selector : List.of("spec.nodeName%3Dn10", "metadata.name!%3Dx%5C,spec.nodeName%3Dn1")) {
            assertThat(ask(node, "GET", "/api/v1/pods?fieldSelector=" + selector, "", Map.of()).status())
                    .isEqualTo(403);
        }
    }

    @Test
    void neitherAFieldSelectorNorAnAggregationRuleWidensARole() throws Exception {
        admin("POST", RBAC + "clusterroles", "{'metadata':{'name':'own'},'rules':[{'apiGroups':['*'],"
                + "'resources':['configmaps','clusterroles'],'resourceNames':['own'],'verbs':['create','patch']}]}",
                201);
        admin("POST", RBAC + "clusterrolebindings", "{'metadata':{'name':'own'},'roleRef':{'kind':'ClusterRole',"
                + "'name':'own'},'subjects':[{'kind':'User','name':'jane'}]}", 201);

        assertThat(jane("PATCH", RBAC + "clusterroles/own", "{'metadata':{'labels':{'a':'b'}}}")).isEqualTo(200);
        assertThat(jane("POST", CORE + "configmaps?fieldSelector=metadata.name%3Down", "{'metadata':{'name':'other'}}"))
                .isEqualTo(403);
        assertThat(jane("PATCH", RBAC + "clusterroles/own", "{'aggregationRule':{'clusterRoleSelectors':[{}]}}"))
                .isEqualTo(403);
    }
}
