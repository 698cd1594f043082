package dev.highlander.controlplane.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.DeleteOptions;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import dev.highlander.controlplane.apiserver.internal.rbac.Rule;
/**
 * Kubernetes' auto-reconciliation of default roles and bindings: missing rules, subjects, labels and annotations are
 * added, and additional ones stay.
 */
final class DefaultRoles {
    private static final Logger LOG = LoggerFactory.getLogger(DefaultRoles.class);
    private static final String AUTOUPDATE = "rbac.authorization.kubernetes.io/autoupdate";

    private DefaultRoles() {}

    static void reconcile(ObjectVerbs verbs, WriteRequest request, ObjectNode stored, ObjectNode expected) {
        if (stored.at("/metadata/annotations").path(AUTOUPDATE).asText().equals("false")) {
            return;
        }
        if (!stored.path("roleRef").equals(expected.path("roleRef"))) {
            // A binding's role is immutable.
            verbs.delete(request, new DeleteOptions(-1, null, Metadata.of(stored).uid(), "", false));
            verbs.create(request, expected);
        } else if (!complete(stored.deepCopy(), expected).equals(stored)) {
            verbs.modify(request, current -> complete(current, expected));
        } else {
            return;
        }
        LOG.info("event=default-rbac-reconciled kind={} name={}", request.kind().names().kind(), request.name());
    }

    private static ObjectNode complete(ObjectNode object, ObjectNode expected) {
        for (String map : List.of("/metadata/labels", "/metadata/annotations")) {
            expected.at(map).properties()
                    .forEach(entry -> object.withObject(map).putIfAbsent(entry.getKey(), entry.getValue()));
        }
        List<Rule> held = Rule.listOf(object.path("rules"));
        for (Rule rule : Rule.listOf(expected.path("rules"))) {
            if (!rule.isCoveredBy(held)) {
                object.withArray("/rules").add(rule.document());
            }
        }
        if (!expected.has("aggregationRule")) {
            object.remove("aggregationRule"); // its controller would overwrite the rules
        }
        for (String list : List.of("/subjects", "/aggregationRule/clusterRoleSelectors")) {
            for (JsonNode item : expected.at(list)) {
                if (object.at(list).valueStream().noneMatch(item::equals)) {
                    object.withArray(list).add(item);
                }
            }
        }
        return object;
    }
}
