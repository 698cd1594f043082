package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.expressions.MalformedExpressionException;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions.Result;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.objects.ChangeLoop;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Type-checks each ValidatingAdmissionPolicy against the kinds that it matches, and reports errors such as unknown
 * fields in {@code status.typeChecking}. The warnings do not affect enforcement.
 */
public final class PolicyStatus {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyStatus.class);
    private static final String GROUP = "admissionregistration.k8s.io";
    private static final String PLURAL = "validatingadmissionpolicies";
    private static final Duration RESYNC_INTERVAL = Duration.ofHours(10);
    /** The same limit as in Kubernetes. */
    private static final int MOST_KINDS = 10;
    private static final User SELF = new User("system:apiserver", "", List.of(User.MASTERS, User.AUTHENTICATED),
            Map.of());

    private PolicyStatus() {}

    /** Keeps the status of all policies up to date until the result is closed. */
    public static AutoCloseable follow(Store store, Registry registry, ObjectVerbs verbs) {
        return ChangeLoop.start("policy-status", store, PLURAL + "." + GROUP, () -> {
            for (Entry entry : store.view().range(Range.collection(PLURAL + "." + GROUP))) {
                ObjectNode policy = Json.readObject(entry.bytes());
                long generation = policy.path("metadata").path("generation").asLong();
                if (policy.path("status").path("observedGeneration").asLong() != generation) {
                    updateStatus(policy, generation, registry.snapshot(), verbs);
                }
            }
            return RESYNC_INTERVAL;
        });
    }

    private static void updateStatus(ObjectNode policy, long generation, Registry.Snapshot registry,
            ObjectVerbs verbs) {
        Kind kind = registry.find(GROUP, "v1", PLURAL);
        if (kind == null) {
            throw new IllegalStateException("the registry has no " + PLURAL);
        }
        ObjectNode checked = Json.object();
        ArrayNode warnings = warnings(policy.path("spec"), registry);
        if (!warnings.isEmpty()) {
            checked.set("expressionWarnings", warnings);
        }
        String name = policy.path("metadata").path("name").asText();
        try {
            verbs.modify(new WriteRequest(registry, kind, "", name, Subresource.STATUS, SELF,
                    WriteOptions.by("kube-controller-manager"), new ArrayList<>()), now -> {
                        ObjectNode status = now.withObject("/status");
                        status.put("observedGeneration", generation).set("typeChecking", checked);
                        return now;
                    });
        } catch (StatusException e) {
            // The policy was just deleted. Recreating it triggers another run.
            LOG.debug("event=policy-status-not-told name={} why={}", name, e.getMessage());
        }
    }

    /** Returns the type errors in a policy's expressions as {@code expressionWarnings}. */
    static ArrayNode warnings(JsonNode spec, Registry.Snapshot registry) {
        Map<String, StringBuilder> found = new LinkedHashMap<>();
        for (Kind kind : kinds(spec.path("matchConstraints").path("resourceRules"), registry)) {
            WriteExpressions compiler = new WriteExpressions(spec.path("paramKind").isObject(), kind.schema());
            for (JsonNode variable : spec.path("variables")) {
                try {
                    compiler.define(variable.path("name").asText(), variable.path("expression").asText());
                } catch (MalformedExpressionException e) {
                    // The expressions that use the variable report it as undefined.
                    LOG.debug("event=variable-not-typed name={} why={}", variable.path("name"), e.getMessage());
                }
            }
            for (int i = 0; i < spec.path("validations").size(); i++) {
                for (String field : List.of("expression", "messageExpression")) {
                    String source = spec.path("validations").path(i).path(field).asText("");
                    if (!source.isEmpty()) {
                        check(compiler, source, kind, "spec.validations[" + i + "]." + field, found);
                    }
                }
            }
        }
        ArrayNode warnings = Json.object().putArray("warnings");
        found.forEach((field, words) -> warnings.addObject().put("fieldRef", field).put("warning", words.toString()));
        return warnings;
    }

    private static void check(WriteExpressions compiler, String source, Kind kind, String field,
            Map<String, StringBuilder> found) {
        try {
            compiler.compile(source, Result.ANY);
        } catch (MalformedExpressionException e) {
            found.computeIfAbsent(field, _ -> new StringBuilder()).append(kind.groupVersion()).append(", Kind=")
                    .append(kind.names().kind()).append(": ")
                    .append(e.getMessage().replace("compilation failed: ", "")).append('\n');
        }
    }

    /** The kinds that the rules name explicitly. Wildcards are not type-checked. */
    private static List<Kind> kinds(JsonNode rules, Registry.Snapshot registry) {
        List<Kind> kinds = new ArrayList<>();
        for (JsonNode rule : rules) {
            for (JsonNode group : rule.path("apiGroups")) {
                for (JsonNode version : rule.path("apiVersions")) {
                    for (JsonNode resource : rule.path("resources")) {
                        Kind kind = registry.find(group.asText(), version.asText(), resource.asText());
                        // Skip CRDs, whose schema is recursive.
                        if (kind != null && !kind.group().equals("apiextensions.k8s.io") && !kinds.contains(kind)) {
                            kinds.add(kind);
                        }
                    }
                }
            }
        }
        return kinds.stream().sorted(Comparator.comparing(kind -> kind.groupVersion() + kind.names().kind()))
                .limit(MOST_KINDS).toList();
    }
}
