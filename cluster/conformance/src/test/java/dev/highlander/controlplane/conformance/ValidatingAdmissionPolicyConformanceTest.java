package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.testkit.TestCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Mirrors Kubernetes' ValidatingAdmissionPolicy conformance tests. */
@Tag("conformance")
@DisplayName("ValidatingAdmissionPolicy")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class ValidatingAdmissionPolicyConformanceTest {
    private static final String POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies";
    private static final String BINDINGS = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings";
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
    private static final String RULES = "'matchConstraints':{'resourceRules':[{'apiGroups':['apps'],'apiVersions':['v1'],"
            + "'operations':['CREATE','UPDATE'],'resources':['deployments']}]}";

    private final TestCluster cluster = TestCluster.start();
    private final Api api = Api.of(cluster);

    @BeforeAll
    void check() {
        assertThat(api.get(POLICIES).path("items")).isEmpty();
    }

    @AfterAll
    void end() {
        cluster.close();
    }

    private void bind(String policy, String action) {
        api.create(BINDINGS, "{'metadata':{'name':'" + policy + "'},'spec':{'policyName':'" + policy
                + "','validationActions':['" + action + "'],'matchResources':{'namespaceSelector':{'matchLabels':"
                + "{'kubernetes.io/metadata.name':'default'}}}}}");
    }

    private static String deployment(String name, int replicas) {
        return "{'metadata':{'name':'" + name + "'},'spec':{'replicas':" + replicas + ",'selector':{'matchLabels':"
                + "{'app':'a'}},'template':{'metadata':{'labels':{'app':'a'}},'spec':{'containers':[{'name':'main',"
                + "'image':'i'}]}}}}";
    }

    private void remove(String policy) {
        api.delete(BINDINGS + "/" + policy);
        api.delete(POLICIES + "/" + policy);
    }

    @Test
    @DisplayName("should validate against a Deployment")
    void validatesDeployment() {
        api.create(POLICIES, "{'metadata':{'name':'replicas.example.com'},'spec':{" + RULES + ",'validations':["
                + "{'expression':'object.spec.replicas > 1','messageExpression':"
                + "'\\\"wants \\\" + string(object.spec.replicas) + \\\" replicas\\\"'},"
                + "{'expression':'namespaceObject.metadata.name == \\\"default\\\"','message':'wrong namespace'}]}}");
        api.create(DEPLOYMENTS, deployment("unbound", 1));
        bind("replicas.example.com", "Deny");
        api.create(DEPLOYMENTS, deployment("fine", 2));
        JsonNode refused = api.refused("POST", DEPLOYMENTS, deployment("few", 1));
        assertThat(refused.path("code").asInt()).isEqualTo(422);
        assertThat(refused.path("reason").asText()).isEqualTo("Invalid");
        assertThat(refused.path("message").asText()).isEqualTo("deployments.apps \"few\" is forbidden: "
                + "ValidatingAdmissionPolicy 'replicas.example.com' with binding 'replicas.example.com' denied request: "
                + "wants 1 replicas");
        remove("replicas.example.com");
        api.create(DEPLOYMENTS, deployment("few", 1));
    }

    @Test
    @DisplayName("should allow expressions to refer variables.")
    void refersToVariables() {
        api.create(POLICIES, "{'metadata':{'name':'variables.example.com'},'spec':{" + RULES + ",'variables':["
                + "{'name':'replicas','expression':'object.spec.replicas'},"
                + "{'name':'oddReplicas','expression':'variables.replicas % 2 == 1'}],'validations':["
                + "{'expression':'variables.replicas > 1'},{'expression':'variables.oddReplicas','reason':'Forbidden'}]}}");
        bind("variables.example.com", "Deny");
        assertThat(api.refused("POST", DEPLOYMENTS, deployment("even", 2)).path("message").asText())
                .endsWith("denied request: failed expression: variables.oddReplicas");
        assertThat(api.refused("POST", DEPLOYMENTS, deployment("one", 1)).path("message").asText())
                .endsWith("denied request: failed expression: variables.replicas > 1");
        api.create(DEPLOYMENTS, deployment("three", 3));
        remove("variables.example.com");
    }

    @Test
    @DisplayName("should support ValidatingAdmissionPolicy API operations")
    void keepsPolicies() {
        String policy = "{'metadata':{'name':'kept.example.com','labels':{'test':'vap'}},'spec':{" + RULES
                + ",'validations':[{'expression':'true'}]}}";
        lifecycle(POLICIES, policy, "{'spec':{'failurePolicy':'Ignore'}}", "/spec/failurePolicy");
        api.create(POLICIES, policy);
        JsonNode status = api.patch(POLICIES + "/kept.example.com/status", "{'status':{'conditions':[{'type':'Seen',"
                + "'status':'True','reason':'Test','message':'m','lastTransitionTime':'2026-01-01T00:00:00Z'}]}}");
        assertThat(status.at("/status/conditions/0/type").asText()).isEqualTo("Seen");
        api.delete(POLICIES + "/kept.example.com");
    }

    @Test
    @DisplayName("should support ValidatingAdmissionPolicyBinding API operations")
    void keepsBindings() {
        lifecycle(BINDINGS, "{'metadata':{'name':'kept.example.com','labels':{'test':'vap'}},'spec':{'policyName':"
                + "'nobody.example.com','validationActions':['Deny']}}", "{'spec':{'validationActions':['Warn']}}",
                "/spec/validationActions/0");
    }

    private void lifecycle(String path, String object, String patch, String changed) {
        String one = path + "/kept.example.com";
        JsonNode made = api.create(path, object);
        assertThat(api.get(one)).isEqualTo(made);
        assertThat(api.get(path + "?labelSelector=test%3Dvap").path("items")).hasSize(1);
        JsonNode patched = api.patch(one, patch);
        assertThat(patched.at(changed)).isNotEqualTo(made.at(changed));
        ObjectNode annotated = patched.deepCopy();
        annotated.withObject("/metadata/annotations").put("updated", "yes");
        assertThat(api.update(one, annotated).at("/metadata/annotations/updated").asText()).isEqualTo("yes");
        api.delete(path + "?labelSelector=test%3Dvap");
        assertThat(api.refused("GET", one, null).path("code").asInt()).isEqualTo(404);
    }
}
