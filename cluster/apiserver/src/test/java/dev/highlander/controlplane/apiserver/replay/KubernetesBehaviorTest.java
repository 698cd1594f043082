package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Behaviors that Kubernetes' conformance suite and common tools rely on, and that take more than one request to show. */
class KubernetesBehaviorTest {
    private static final String DEFAULT = "/api/v1/namespaces/default";
    private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String THINGS = "/apis/example.com/v1/things";
    private static final String CONTAINERS = "'containers':[{'name':'c','image':'i'}]";

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2025-01-01T00:00:00Z"));
    private final ServerInMemory server = new ServerInMemory(options -> options.withClock(now::get));

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void anExpiredContinueTokenResumesAfterTheLastKeyAtOneNewRevision() throws IOException {
        for (String name : List.of("b", "c", "d", "e", "f")) {
            send(201, "POST", DEFAULT + "/configmaps", "{'metadata':{'name':'" + name + "'}}");
        }
        String page = DEFAULT + "/configmaps?limit=2&continue=";
        String token = get(page).at("/metadata/continue").asText();
        send(201, "POST", DEFAULT + "/configmaps", "{'metadata':{'name':'a'}}");
        get(page + token);
        now.set(Instant.parse("2025-01-01T00:05:01Z"));
        ObjectNode second = get(page + send(410, "GET", page + token, "").body().at("/metadata/continue").asText());
        assertThat(second.path("items").findValuesAsText("name")).containsExactly("d", "e");
        assertThat(second.at("/metadata/remainingItemCount").asInt()).isEqualTo(1);
        send(201, "POST", DEFAULT + "/configmaps", "{'metadata':{'name':'g'}}");
        ObjectNode third = get(page + second.at("/metadata/continue").asText());
        assertThat(third.path("items").findValuesAsText("name")).containsExactly("f");
        assertThat(third.at("/metadata/resourceVersion")).isEqualTo(second.at("/metadata/resourceVersion"));
    }

    @Test
    void aPodBoundTokenNamesTheNode() throws IOException {
        String uid = send(201, "POST", "/api/v1/nodes", "{'metadata':{'name':'n'}}").body().at("/metadata/uid")
                .asText();
        send(201, "POST", DEFAULT + "/serviceaccounts", "{'metadata':{'name':'default'}}");
        send(201, "POST", DEFAULT + "/pods", "{'metadata':{'name':'p'},'spec':{'nodeName':'n'," + CONTAINERS + "}}");
        String ofPod = token("Pod", "p");
        String ofNode = token("Node", "n");
        JsonNode extra = review(ofPod).at("/user/extra");
        assertThat(extra.path("authentication.kubernetes.io/node-name").path(0).asText()).isEqualTo("n");
        assertThat(extra.path("authentication.kubernetes.io/node-uid").path(0).asText()).isEqualTo(uid);
        assertThat(review(ofNode).path("authenticated").asBoolean()).isTrue();
        send(200, "DELETE", "/api/v1/nodes/n", "");
        assertThat(review(ofPod).path("authenticated").asBoolean()).isTrue();
        assertThat(review(ofNode).path("authenticated").asBoolean()).isFalse();
    }

    @Test
    void aWriteToTheStatusOfADeploymentKeepsItsLabels() throws IOException {
        String deployments = "/apis/apps/v1/namespaces/default/deployments";
        ObjectNode deployment = send(201, "POST", deployments,
                "{'metadata':{'name':'d','labels':{'a':'old'}},'spec':{'selector':"
                        + "{'matchLabels':{'a':'b'}},'template':{'metadata':{'labels':{'a':'b'}},'spec':{" + CONTAINERS
                        + "}}}}")
                .body();
        deployment.withObject("/metadata/labels").put("a", "new");
        assertThat(send(200, "PUT", deployments + "/d/status", deployment.toString()).body().at("/metadata/labels/a")
                .asText())
                .isEqualTo("old");
    }

    @Test
    void openApiV2PublishesASchemalessCrdAsABareObject() throws IOException {
        send(201, "POST", CRDS, definition("'x-kubernetes-preserve-unknown-fields':true"));
        JsonNode published = get("/openapi/v2").path("definitions").path("com.example.v1.Thing");
        assertThat(published.fieldNames()).toIterable().containsExactly("type", "x-kubernetes-group-version-kind");
    }

    @Test
    void anObjectThatBreaksANewerRuleCanStillBeChangedElsewhere() throws IOException {
        ObjectNode crd = send(201, "POST", CRDS,
                definition("'properties':{'a':{'type':'string'},'b':{'type':'string'}}")).body();
        ObjectNode thing = send(201, "POST", THINGS, "{'metadata':{'name':'t'},'a':'old'}").body();
        crd = get(CRDS + "/" + crd.at("/metadata/name").asText());
        crd.withObject("/spec/versions/0/schema/openAPIV3Schema/properties/a").put("pattern", "^new$");
        send(200, "PUT", CRDS + "/things.example.com", crd.toString());
        send(422, "PUT", THINGS + "/t", thing.deepCopy().put("a", "other").toString());
        send(200, "PUT", THINGS + "/t", thing.put("b", "added").toString());
    }

    @Test
    void tighteningANamespaceWarnsOfItsPodsAndLeavesThemEditable() throws IOException {
        ObjectNode pod = Json.object();
        for (String name : List.of("a", "b")) {
            pod = send(201, "POST", DEFAULT + "/pods",
                    "{'metadata':{'name':'" + name + "'},'spec':{'hostPID':true," + CONTAINERS + "}}").body();
        }
        ObjectNode namespace = get(DEFAULT);
        namespace.withObject("/metadata/labels").put("pod-security.kubernetes.io/enforce", "baseline");
        assertThat(send(200, "PUT", DEFAULT, namespace.toString()).warnings())
                .contains("violate the new PodSecurity enforce level", "a (and 1 other pod): host namespaces");
        pod.withObject("/metadata/labels").put("a", "b");
        pod = send(200, "PUT", DEFAULT + "/pods/b", pod.toString()).body();
        ObjectNode debugged = pod.deepCopy();
        debugged.withArray("/spec/ephemeralContainers").addObject().put("name", "debug").put("image", "i");
        send(403, "PUT", DEFAULT + "/pods/b/ephemeralcontainers", debugged.toString());
        pod.withObject("/spec/containers/0").put("image", "other");
        send(403, "PUT", DEFAULT + "/pods/b", pod.toString());
    }

    @Test
    void onlyOnePriorityClassIsTheDefault() throws IOException {
        send(201, "POST", "/apis/scheduling.k8s.io/v1/priorityclasses",
                "{'metadata':{'name':'a'},'globalDefault':true}");
        send(403, "POST", "/apis/scheduling.k8s.io/v1/priorityclasses",
                "{'metadata':{'name':'b'},'globalDefault':true}");
    }

    @Test
    void theDefaultRolesAreThere() throws IOException {
        String rbac = "/apis/rbac.authorization.k8s.io/v1";
        assertThat(get(rbac + "/namespaces/kube-system/roles/extension-apiserver-authentication-reader")
                .at("/rules/0/resourceNames/0").asText()).isEqualTo("extension-apiserver-authentication");
        assertThat(get(rbac + "/clusterrolebindings/system:controller:job-controller").at("/metadata/labels")
                .path("kubernetes.io/bootstrapping").asText()).isEqualTo("rbac-defaults");
    }

    private static String definition(String schema) {
        return "{'metadata':{'name':'things.example.com'},'spec':{'group':'example.com','scope':'Cluster','names':{'plural':'things',"
                + "'kind':'Thing'},'versions':[{'name':'v1','served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object',"
                + schema + "}}}]}}";
    }

    private String token(String kind, String name) throws IOException {
        return send(201, "POST", DEFAULT + "/serviceaccounts/default/token",
                "{'spec':{'boundObjectRef':{'apiVersion':'v1','kind':'" + kind + "','name':'" + name + "'}}}").body()
                .at("/status/token").asText();
    }

    private JsonNode review(String token) throws IOException {
        return send(201, "POST", "/apis/authentication.k8s.io/v1/tokenreviews", "{'spec':{'token':'" + token + "'}}")
                .body().path("status");
    }

    private ObjectNode get(String path) throws IOException {
        return send(200, "GET", path, "").body();
    }

    private Response send(int expected, String method, String path, String body) throws IOException {
        Response response = server.send(method, path, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        assertThat(response.status()).as("%s", response.body()).isEqualTo(expected);
        return response;
    }
}
