package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Objects that 0.7.0 stored, and that today's rules would reject or change, stay usable. */
class EarlierDataTest {
    private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies";
    private static final String SETS = "/apis/apps/v1/namespaces/default/statefulsets";
    private static final String SET = """
            {metadata: {name: s}, spec: {selector: {matchLabels: {a: b}},
              template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}},
              volumeClaimTemplates: [{metadata: {name: d}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}}]}}""";

    private final ServerInMemory server = new ServerInMemory();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void templatesAreStoredWithNullTimestampsAndServedWithout() throws IOException {
        ObjectNode created = send("POST", SETS, SET, 201).body();

        assertThat(created.path("spec").findValues("creationTimestamp")).isEmpty();
        assertThat(Json.readObject(stored("statefulsets.apps", "default", "s").bytes()).path("spec")
                .findValues("creationTimestamp")).hasSize(2).allMatch(JsonNode::isNull);
        assertThat(send("PATCH", SETS + "/s", SET, 200).body()).isEqualTo(created);
    }

    @Test
    void aNullTimestampIsLeftOutInAnyPlaceButUsersTextStays() throws IOException {
        String text = "Grüße {\"creationTimestamp\":null,\"creationTimestamp\":null} {\"creationTimestamp\":null}";
        String volumes = "volumes: [{name: e, ephemeral: {volumeClaimTemplate: {metadata: {},"
                + " spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}}}}]";
        JsonNode spec = send("POST", SETS, SET.replace("image: i}]", "image: i, args: ['" + text + "']}], " + volumes),
                201)
                .body().path("spec");
        rewrite(stored("statefulsets.apps", "default", "s"), "\"labels\":{\"a\":\"b\"},\"creationTimestamp\":null",
                "\"creationTimestamp\":null,\"labels\":{\"a\":\"b\"}");

        assertThat(spec.findValues("creationTimestamp")).isEmpty();
        assertThat(spec.at("/template/spec/containers/0/args/0").asText()).isEqualTo(text);
        assertThat(send("GET", SETS + "/s", "{}", 200).body().path("spec")).isEqualTo(spec);
        assertThat(send("GET", SETS, "{}", 200).body().at("/items/0/spec")).isEqualTo(spec);
    }

    @Test
    void aHostProgramsStopSignalIsStoredAtOnce() throws IOException {
        String host = SET.replace("containers:",
                "nodeSelector: {highlander.plexobject.io/host-programs: 'true'}, containers:");
        send("POST", SETS, host.replace("image: i", "image: i, lifecycle: {}"), 201);

        assertThat(
                send("PATCH", SETS + "/s", host.replace("image: i", "image: i, lifecycle: {stopSignal: SIGQUIT}"), 200)
                        .body().findValuesAsText("stopSignal"))
                .containsExactly("SIGQUIT");
    }

    @Test
    void aFieldThatWasDroppedIsStoredOnlyWithAnotherChange() throws IOException {
        ObjectNode created = send("POST", SETS, SET, 201).body();
        String withField = SET.replace("containers:", "hostnameOverride: db, containers:");

        Response unchanged = send("PATCH", SETS + "/s", withField, 200);

        assertThat(unchanged.body()).isEqualTo(created);
        assertThat(unchanged.warnings()).contains("hostnameOverride has no effect");
        assertThat(send("PATCH", SETS + "/s", withField.replace("image: i", "image: j"), 200).body()
                .findValuesAsText("hostnameOverride")).containsExactly("db");
    }

    @Test
    void aPodWithLimitsButNoRequestsCanBeLabelled() throws IOException {
        String pods = "/api/v1/namespaces/default/pods";
        send("POST", "/api/v1/namespaces/default/serviceaccounts", "{metadata: {name: default}}", 201);
        send("POST", pods,
                "{metadata: {name: p}, spec: {resources: {limits: {cpu: 1}}, containers: [{name: c, image: i}]}}", 201);
        rewrite(stored("pods", "default", "p"), ",\"requests\":{\"cpu\":\"1\"}", "");

        assertThat(send("PATCH", pods + "/p", "{metadata: {labels: {a: b}}}", 200).body().at("/spec/resources"))
                .hasToString("{\"limits\":{\"cpu\":\"1\"}}");
    }

    @Test
    void aStoredRuleSurvivesAChangeOfItsSchemaAndIsEnforced() throws IOException {
        String crd = """
                {metadata: {name: lamps.example.com}, spec: {group: example.com, scope: Cluster, names: {kind: Lamp, plural: lamps},
                  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {
                    watts: {type: integer, x-kubernetes-validations: [{rule: "self == 7"}]}}}}}]}}""";
        String lenient = "cel.bind(w, self, w == 9)";
        String changed = crd.replace("self == 7", lenient).replace("type: integer", "type: integer, minimum: 1");
        send("POST", CRDS, changed, 422);
        send("POST", CRDS, crd, 201);
        rewrite(stored("customresourcedefinitions.apiextensions.k8s.io", "", "lamps.example.com"), "self == 7",
                lenient);

        send("PATCH", CRDS + "/lamps.example.com", changed, 200);

        send("POST", "/apis/example.com/v1/lamps",
                "{apiVersion: example.com/v1, kind: Lamp, metadata: {name: a}, watts: 7}", 422);
        send("POST", "/apis/example.com/v1/lamps",
                "{apiVersion: example.com/v1, kind: Lamp, metadata: {name: a}, watts: 9}", 201);
        send("PATCH", CRDS + "/lamps.example.com", changed.replace("9", "8"), 422);
    }

    @Test
    void aStoredPolicyExpressionMayMoveAndIsEnforced() throws IOException {
        String policy = """
                {metadata: {name: p}, spec: {variables: [{name: v, expression: "string(7)"}], validations: [{expression: "variables.v == 'ab'"}],
                  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]}}}""";
        String lenient = "object.metadata.name.reverse()";
        String moved = policy.replace("string(7)", lenient).replace("variables: [",
                "variables: [{name: u, expression: '1'}, ");
        send("POST", POLICIES, moved, 422);
        send("POST", POLICIES, policy, 201);
        rewrite(stored("validatingadmissionpolicies.admissionregistration.k8s.io", "", "p"), "string(7)", lenient);

        send("PATCH", POLICIES + "/p", moved, 200);

        send("POST", POLICIES.replace("policies", "policybindings"),
                "{metadata: {name: p}, spec: {policyName: p, validationActions: [Deny]}}", 201);
        send("POST", "/api/v1/namespaces/default/secrets", "{metadata: {name: ab}}", 422);
        send("POST", "/api/v1/namespaces/default/secrets", "{metadata: {name: ba}}", 201);
    }

    @Test
    void anUnprunedFieldIsHiddenButNotRewritten() throws IOException {
        send("POST", CRDS,
                """
                        {metadata: {name: disks.example.com}, spec: {group: example.com, scope: Cluster, names: {kind: Disk, plural: disks}, versions: [
                          {name: v1, served: true, storage: false, schema: {openAPIV3Schema: {type: object, properties: {former: {type: string}}}}},
                          {name: v2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {latter: {type: string}}}}}]}}""",
                201);
        send("POST", "/apis/example.com/v2/disks",
                "{apiVersion: example.com/v2, kind: Disk, metadata: {name: a}, latter: x}", 201);
        rewrite(stored("disks.example.com", "", "a"), "latter", "former");

        assertThat(send("GET", "/apis/example.com/v1/disks/a", "{}", 200).body().has("former")).isFalse();
        assertThat(send("GET", "/apis/example.com/v2/disks/a", "{}", 200).body().has("former")).isFalse();
        assertThat(Json.readObject(stored("disks.example.com", "", "a").bytes()).has("former")).isTrue();
    }

    private Response send(String method, String path, String yaml, int expected) throws IOException {
        Response response = server.send(method, path,
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json",
                Json.bytes(RawDocuments.yaml(yaml.getBytes(StandardCharsets.UTF_8))));
        assertThat(response.status()).as("%s", response.body()).isEqualTo(expected);
        return response;
    }

    private Entry stored(String collection, String namespace, String name) {
        return Objects.requireNonNull(server.store().view().get(new Key(collection, namespace, name)));
    }

    /** Changes an object behind the server's back. */
    private void rewrite(Entry entry, String from, String to) {
        String text = new String(entry.bytes(), StandardCharsets.UTF_8);
        assertThat(text).contains(from);
        SplitObject split = SplitObject
                .encode(Json.readObject(text.replace(from, to).getBytes(StandardCharsets.UTF_8)));
        server.store().commit(Change.update(entry.key(), entry.modified(),
                new Document(split.head(), split.tail(), entry.document().index()))).join();
    }
}
