package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.WebhookServer.patch;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.testkit.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Mirrors Kubernetes' AdmissionWebhook conformance tests, with an HTTPS webhook behind a Service. */
@Tag("conformance")
@DisplayName("AdmissionWebhook")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class AdmissionWebhookConformanceTest {
    private static final String REGISTRATION = "/apis/admissionregistration.k8s.io/v1/";
    private static final String MUTATING = REGISTRATION + "mutatingwebhookconfigurations";
    private static final String VALIDATING = REGISTRATION + "validatingwebhookconfigurations";
    private static final String DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final String THINGS = "/apis/hooks.example.com/v1/namespaces/default/things";
    private static final String ANY_MAP = "'operations':['*'],'apiGroups':[''],'apiVersions':['v1'],'resources':['configmaps']";
    private static final String ANY_THING = "'operations':['*'],'apiGroups':['hooks.example.com'],'apiVersions':['*'],"
            + "'resources':['things']";

    private final TestCluster cluster = TestCluster.start();
    private final Api api = Api.of(cluster);
    private WebhookServer hook;
    private int number;

    @BeforeAll
    void serve() throws IOException {
        api.create("/api/v1/namespaces", "{'metadata':{'name':'hooks'}}");
        hook = new WebhookServer(api, "hooks");
        hook.on("/allow", (_, response) -> response.put("allowed", true));
        hook.on("/deny", (_, response) -> response.put("allowed", false).putObject("status").put("message", "no")
                .put("reason", "Forbidden").put("code", 403));
        hook.on("/mark", (request, response) -> patch(response, request.at("/object/data").isMissingNode()
                ? "[{'op':'add','path':'/data','value':{'mutated':'yes'}}]"
                : "[{'op':'add','path':'/data/mutated','value':'yes'}]"));
    }

    @AfterEach
    void clear() {
        for (String kind : List.of(MUTATING, VALIDATING)) {
            api.get(kind).path("items").forEach(one -> api.delete(kind + "/" + one.at("/metadata/name").asText()));
        }
    }

    @AfterAll
    void end() {
        hook.close();
        cluster.close();
    }

    /** A configuration with one webhook; {@code more} are further fields of the webhook. */
    private String configuration(String name, String path, String rule, String more) {
        return "{'metadata':{'name':'" + name + "','labels':{'test':'hooks'}},'webhooks':[{'name':'" + name
                + ".hooks.example.com','sideEffects':'None','admissionReviewVersions':['v1'],'rules':[{" + rule
                + "}],'clientConfig':" + hook.client(path) + more + "}]}";
    }

    private String map() {
        return "{'metadata':{'name':'map-" + ++number + "'},'data':{'a':'b'}}";
    }

    private boolean isMutated() {
        return api.create(MAPS, map()).at("/data/mutated").asText().equals("yes");
    }

    private boolean isDenied() {
        try {
            api.create(MAPS, map());
            return false;
        } catch (io.fabric8.kubernetes.client.KubernetesClientException e) {
            assertThat(e.getMessage()).contains("denied the request: no");
            return true;
        }
    }

    @Test
    @DisplayName("listing mutating webhooks should work")
    void listsMutating() {
        api.create(MUTATING, configuration("one", "/mark", ANY_MAP, ""));
        api.create(MUTATING, configuration("two", "/allow", ANY_MAP, ""));
        assertThat(api.get(MUTATING + "?labelSelector=test%3Dhooks").path("items")).hasSize(2);
        assertThat(isMutated()).isTrue();
        api.delete(MUTATING + "?labelSelector=test%3Dhooks");
        assertThat(isMutated()).isFalse();
    }

    @Test
    @DisplayName("listing validating webhooks should work")
    void listsValidating() {
        api.create(VALIDATING, configuration("one", "/deny", ANY_MAP, ""));
        assertThat(api.get(VALIDATING + "?labelSelector=test%3Dhooks").path("items")).hasSize(1);
        assertThat(isDenied()).isTrue();
        api.delete(VALIDATING + "?labelSelector=test%3Dhooks");
        assertThat(isDenied()).isFalse();
    }

    @Test
    @DisplayName("patching/updating a mutating webhook should work")
    void changesMutating() {
        ObjectNode made = (ObjectNode) api.create(MUTATING, configuration("changed", "/mark", ANY_MAP, ""));
        assertThat(isMutated()).isTrue();
        ((ObjectNode) made.at("/webhooks/0/rules/0")).putArray("operations").add("UPDATE");
        api.update(MUTATING + "/changed", made);
        assertThat(isMutated()).isFalse();
        api.patch(MUTATING + "/changed", configuration("changed", "/mark", ANY_MAP, ""));
        assertThat(isMutated()).isTrue();
    }

    @Test
    @DisplayName("patching/updating a validating webhook should work")
    void changesValidating() {
        ObjectNode made = (ObjectNode) api.create(VALIDATING, configuration("changed", "/deny", ANY_MAP, ""));
        assertThat(isDenied()).isTrue();
        ((ObjectNode) made.at("/webhooks/0/rules/0")).putArray("operations").add("UPDATE");
        api.update(VALIDATING + "/changed", made);
        assertThat(isDenied()).isFalse();
        api.patch(VALIDATING + "/changed", configuration("changed", "/deny", ANY_MAP, ""));
        assertThat(isDenied()).isTrue();
    }

    private static final String CONDITIONS = ",'matchConditions':[{'name':'not-a-lease',"
            + "'expression':'!(request.resource.group == \\\"coordination.k8s.io\\\")'},"
            + "{'name':'by-name','expression':'object.metadata.name != \\\"skip-me\\\"'}]";

    @Test
    @DisplayName("should be able to create and update mutating webhook configurations with match conditions")
    void mutatingConditions() {
        JsonNode made = api.create(MUTATING, configuration("conditions", "/mark", ANY_MAP, CONDITIONS));
        assertThat(made.at("/webhooks/0/matchConditions")).hasSize(2);
        assertThat(isMutated()).isTrue();
        assertThat(api.create(MAPS, "{'metadata':{'name':'skip-me'},'data':{'a':'b'}}").at("/data")).hasSize(1);
        api.patch(MUTATING + "/conditions", "{'webhooks':" + Api
                .tree(configuration("conditions", "/mark", ANY_MAP,
                        ",'matchConditions':[{'name':'never','expression':'false'}]"))
                .path("webhooks") + "}");
        assertThat(isMutated()).isFalse();
        api.delete(MAPS + "/skip-me");
    }

    @Test
    @DisplayName("should be able to create and update validating webhook configurations with match conditions")
    void validatingConditions() {
        api.create(VALIDATING, configuration("conditions", "/deny", ANY_MAP, CONDITIONS));
        assertThat(isDenied()).isTrue();
        api.create(MAPS, "{'metadata':{'name':'skip-me'}}");
        api.delete(VALIDATING + "/conditions");
        api.delete(MAPS + "/skip-me");
    }

    @Test
    @DisplayName("should reject mutating webhook configurations with invalid match conditions")
    void refusesMutatingConditions() {
        refusesConditions(MUTATING);
    }

    @Test
    @DisplayName("should reject validating webhook configurations with invalid match conditions")
    void refusesValidatingConditions() {
        refusesConditions(VALIDATING);
    }

    private void refusesConditions(String kind) {
        JsonNode refused = api.refused("POST", kind, configuration("invalid", "/allow", ANY_MAP,
                ",'matchConditions':[{'name':'bad','expression':'... [] bad expression'}]"));
        assertThat(refused.path("code").asInt()).isEqualTo(422);
        assertThat(refused.path("message").asText()).contains("webhooks[0].matchConditions[0].expression",
                "compilation failed");
    }

    @Test
    @DisplayName("should be able to deny attaching pod")
    void deniesAttaching() {
        api.create(PODS, "{'metadata':{'name':'attached'},'spec':{'containers':[{'name':'main','image':'i'}]}}");
        api.create(VALIDATING, configuration("attaching", "/deny",
                "'operations':['CONNECT'],'apiGroups':[''],'apiVersions':['v1'],'resources':['pods/attach']", ""));
        assertThat(api.refused("POST", PODS + "/attached/attach?container=main&stdout=true", null).path("message")
                .asText()).isEqualTo("admission webhook \"attaching.hooks.example.com\" denied the request: no");
        JsonNode request = hook.asked.getLast().path("request");
        assertThat(request.at("/kind/kind").asText()).isEqualTo("PodAttachOptions");
        assertThat(request.at("/object/container").asText()).isEqualTo("main");
        assertThat(request.path("subResource").asText()).isEqualTo("attach");
    }

    /** Creates the CRD {@code things.hooks.example.com} with these versions. */
    private void define(String versions) {
        api.create(DEFINITIONS, "{'metadata':{'name':'things.hooks.example.com'},'spec':{'group':'hooks.example.com',"
                + "'scope':'Namespaced','names':{'plural':'things','kind':'Thing'},'versions':[" + versions + "]}}");
    }

    private static String version(String name, boolean storage, String fields) {
        return "{'name':'" + name + "','served':true,'storage':" + storage + ",'schema':{'openAPIV3Schema':{'type':"
                + "'object','properties':{'data':{'type':'object'," + fields + "}}}}}";
    }

    private static final String OPEN = "'x-kubernetes-preserve-unknown-fields':true";

    private void undefine() {
        clear();
        api.delete(DEFINITIONS + "/things.hooks.example.com");
    }

    @Test
    @DisplayName("should be able to deny custom resource creation, update and deletion")
    void deniesCustomResources() {
        define(version("v1", true, OPEN));
        api.create(THINGS, "{'apiVersion':'hooks.example.com/v1','kind':'Thing','metadata':{'name':'kept'},'data':{}}");
        api.create(VALIDATING, configuration("things", "/deny", ANY_THING, ""));
        assertThat(api.refused("POST", THINGS,
                "{'apiVersion':'hooks.example.com/v1','kind':'Thing','metadata':{'name':'new'}}").path("code").asInt())
                .isEqualTo(403);
        JsonNode kept = api.get(THINGS + "/kept");
        assertThat(api.refused("PUT", THINGS + "/kept", kept.toString().replace("{}", "{\"x\":1}")).path("reason")
                .asText()).isEqualTo("Forbidden");
        assertThat(api.refused("DELETE", THINGS + "/kept", null).path("message").asText()).contains("denied");
        JsonNode request = hook.asked.getLast().path("request");
        assertThat(request.path("object").isNull()).isTrue();
        assertThat(request.at("/oldObject/metadata/name").asText()).isEqualTo("kept");
        undefine();
    }

    @Test
    @DisplayName("should be able to deny pod and configmap creation")
    void deniesPodsAndMaps() {
        api.create(VALIDATING, configuration("both", "/deny",
                "'operations':['CREATE'],'apiGroups':[''],'apiVersions':['v1'],'resources':['pods','configmaps']", ""));
        assertThat(isDenied()).isTrue();
        assertThat(api.refused("POST", PODS,
                "{'metadata':{'name':'p'},'spec':{'containers':[{'name':'main','image':'i'}]}}").path("message")
                .asText()).isEqualTo("admission webhook \"both.hooks.example.com\" denied the request: no");
    }

    @Test
    @DisplayName("should deny crd creation")
    void deniesDefinitions() {
        api.create(VALIDATING, configuration("definitions", "/deny", "'operations':['CREATE'],'apiGroups':"
                + "['apiextensions.k8s.io'],'apiVersions':['*'],'resources':['customresourcedefinitions']", ""));
        assertThat(api.refused("POST", DEFINITIONS, "{'metadata':{'name':'x.hooks.example.com'},'spec':{'group':"
                + "'hooks.example.com','scope':'Cluster','names':{'plural':'x','kind':'X'},'versions':["
                + version("v1", true, OPEN) + "]}}").path("message").asText()).contains("denied the request");
    }

    @Test
    @DisplayName("should honor timeout")
    void honorsTimeout() {
        CountDownLatch over = new CountDownLatch(1);
        hook.on("/slow", (_, response) -> {
            assertThat(over.await(60, TimeUnit.SECONDS)).isTrue();
            response.put("allowed", true);
        });
        api.create(VALIDATING, configuration("slow", "/slow", ANY_MAP, ",'timeoutSeconds':1"));
        assertThat(api.refused("POST", MAPS, map()).path("message").asText()).isEqualTo("Internal error occurred: "
                + "failed calling webhook \"slow.hooks.example.com\": failed to call webhook: Post "
                + "\"https://hook.hooks.svc:8443/slow?timeout=1s\": context deadline exceeded");
        api.patch(VALIDATING + "/slow", configuration("slow", "/slow", ANY_MAP,
                ",'timeoutSeconds':1,'failurePolicy':'Ignore'"));
        api.create(MAPS, map());
        over.countDown();
        api.patch(VALIDATING + "/slow", configuration("slow", "/slow", ANY_MAP, ",'timeoutSeconds':5"));
        api.create(MAPS, map());
    }

    @Test
    @DisplayName("should include webhook resources in discovery documents")
    void isDiscovered() {
        assertThat(api.get("/apis/admissionregistration.k8s.io").at("/versions/0/version").asText()).isEqualTo("v1");
        assertThat(api.get("/apis/admissionregistration.k8s.io/v1").path("resources").findValuesAsText("name"))
                .contains("mutatingwebhookconfigurations", "validatingwebhookconfigurations");
    }

    @Test
    @DisplayName("should mutate configmap")
    void mutatesMap() {
        hook.on("/second", (request, response) -> {
            assertThat(request.at("/object/data/mutated").asText()).isEqualTo("yes");
            patch(response, "[{'op':'add','path':'/data/second','value':'yes'}]");
        });
        api.create(MUTATING, configuration("a", "/mark", ANY_MAP, ""));
        api.create(MUTATING, configuration("b", "/second", ANY_MAP, ""));
        assertThat(api.create(MAPS, map()).path("data").toString())
                .isEqualTo("{\"a\":\"b\",\"mutated\":\"yes\",\"second\":\"yes\"}");
    }

    @Test
    @DisplayName("should mutate everything except 'skip-me' configmaps")
    void skips() {
        api.create(MUTATING, configuration("all", "/mark", ANY_MAP, ",'objectSelector':{'matchExpressions':["
                + "{'key':'skip-me','operator':'NotIn','values':['yes']}]},'namespaceSelector':{'matchLabels':"
                + "{'kubernetes.io/metadata.name':'default'}}"));
        assertThat(isMutated()).isTrue();
        assertThat(api.create(MAPS, "{'metadata':{'name':'skipped','labels':{'skip-me':'yes'}}}").has("data"))
                .isFalse();
        assertThat(api.create("/api/v1/namespaces/hooks/configmaps", map()).path("data")).hasSize(1);
    }

    @Test
    @DisplayName("should mutate custom resource")
    void mutatesCustomResource() {
        define(version("v1", true, OPEN));
        api.create(MUTATING, configuration("things", "/mark", ANY_THING, ""));
        JsonNode made = api.create(THINGS,
                "{'apiVersion':'hooks.example.com/v1','kind':'Thing','metadata':{'name':'t'},'data':{'a':'b'}}");
        assertThat(made.path("data").toString()).isEqualTo("{\"a\":\"b\",\"mutated\":\"yes\"}");
        undefine();
    }

    @Test
    @DisplayName("should mutate custom resource with different stored version")
    void mutatesOtherVersion() {
        define(version("v1", true, OPEN) + "," + version("v2", false, OPEN));
        api.create(MUTATING,
                configuration("things", "/mark", ANY_THING.replace("'*'],'resources'", "'v1'],'resources'"),
                        ""));
        String things = THINGS.replace("v1", "v2");
        JsonNode made = api.create(things,
                "{'apiVersion':'hooks.example.com/v2','kind':'Thing','metadata':{'name':'t'},'data':{'a':'b'}}");
        assertThat(made.at("/data/mutated").asText()).isEqualTo("yes");
        assertThat(made.path("apiVersion").asText()).isEqualTo("hooks.example.com/v2");
        // The webhook receives the version that it registered for, and is told which one the client used.
        JsonNode request = hook.asked.getLast().path("request");
        assertThat(request.at("/object/apiVersion").asText()).isEqualTo("hooks.example.com/v1");
        assertThat(request.at("/kind/version").asText()).isEqualTo("v1");
        assertThat(request.at("/requestKind/version").asText()).isEqualTo("v2");

        ObjectNode definition = (ObjectNode) api.get(DEFINITIONS + "/things.hooks.example.com");
        ((ObjectNode) definition.at("/spec/versions/0")).put("storage", false);
        ((ObjectNode) definition.at("/spec/versions/1")).put("storage", true);
        api.update(DEFINITIONS + "/things.hooks.example.com", definition);
        // Stored as v1, but served as v2.
        assertThat(api.get(things + "/t").path("apiVersion").asText()).isEqualTo("hooks.example.com/v2");
        ObjectNode kept = (ObjectNode) api.get(THINGS + "/t");
        assertThat(kept.path("apiVersion").asText()).isEqualTo("hooks.example.com/v1");
        ((ObjectNode) kept.path("data")).put("a", "c").remove("mutated");
        assertThat(api.update(THINGS + "/t", kept).path("data").toString())
                .isEqualTo("{\"a\":\"c\",\"mutated\":\"yes\"}");
        undefine();
    }

    @Test
    @DisplayName("should mutate custom resource with pruning")
    void mutatesWithPruning() {
        define(version("v1", true, "'properties':{'a':{'type':'string'},'mutated':{'type':'string'}}"));
        hook.on("/too-much", (_, response) -> patch(response, "[{'op':'add','path':'/data/mutated','value':'yes'},"
                + "{'op':'add','path':'/data/unknown','value':'yes'}]"));
        api.create(MUTATING, configuration("things", "/too-much", ANY_THING, ""));
        assertThat(api.create(THINGS,
                "{'apiVersion':'hooks.example.com/v1','kind':'Thing','metadata':{'name':'t'},'data':{'a':'b'}}")
                .path("data").toString()).isEqualTo("{\"a\":\"b\",\"mutated\":\"yes\"}");
        undefine();
    }

    @Test
    @DisplayName("should mutate pod and apply defaults after mutation")
    void mutatesPodWithDefaults() {
        hook.on("/inject", (_, response) -> patch(response, "[{'op':'add','path':'/spec/initContainers','value':["
                + "{'name':'injected','image':'side'}]}]"));
        api.create(MUTATING, configuration("pods", "/inject",
                "'operations':['CREATE'],'apiGroups':[''],'apiVersions':['v1'],'resources':['pods']", ""));
        JsonNode injected = api.create(PODS,
                "{'metadata':{'name':'injected'},'spec':{'containers':[{'name':'main','image':'i'}]}}")
                .at("/spec/initContainers/0");
        assertThat(injected.path("terminationMessagePath").asText()).isEqualTo("/dev/termination-log");
        assertThat(injected.path("imagePullPolicy").asText()).isEqualTo("Always");
        // The built-in admission plugins also ran on the injected container.
        assertThat(injected.at("/volumeMounts/0/mountPath").asText())
                .isEqualTo("/var/run/secrets/kubernetes.io/serviceaccount");
    }

    @Test
    @DisplayName("should not be able to mutate or prevent deletion of webhook configuration objects")
    void cannotTouchConfigurations() {
        String all = "'operations':['*'],'apiGroups':['admissionregistration.k8s.io'],'apiVersions':['*'],"
                + "'resources':['*']";
        api.create(VALIDATING, configuration("deny-all", "/deny", all, ""));
        api.create(MUTATING, configuration("mark-all", "/mark", all, ""));
        api.create(VALIDATING, configuration("victim", "/allow", ANY_MAP, ""));
        assertThat(api.create(MUTATING, configuration("victim", "/allow", ANY_MAP, "")).has("data")).isFalse();
        api.delete(VALIDATING + "/victim");
        api.delete(MUTATING + "/victim");
    }

    @Test
    @DisplayName("should unconditionally reject operations on fail closed webhook")
    void failsClosed() {
        String nobody = configuration("closed", "/deny", ANY_MAP, "").replace("'name':'hook'", "'name':'nobody'");
        api.create(VALIDATING, nobody);
        JsonNode refused = api.refused("POST", MAPS, map());
        assertThat(refused.path("code").asInt()).isEqualTo(500);
        assertThat(refused.path("message").asText()).isEqualTo("Internal error occurred: failed calling webhook "
                + "\"closed.hooks.example.com\": failed to call webhook: Post "
                + "\"https://nobody.hooks.svc:8443/deny?timeout=10s\": service \"nobody\" not found");
    }
}
