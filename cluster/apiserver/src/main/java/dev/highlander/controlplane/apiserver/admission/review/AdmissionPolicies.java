package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.admission.review.Binding.MisconfiguredException;
import dev.highlander.controlplane.apiserver.admission.review.Policy.Failure;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.expressions.WriteFacts;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.objects.Compiled;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Cause;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Details;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Store;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ValidatingAdmissionPolicy} admission plugin. Evaluates all matching policies and bindings, and returns the
 * first denial. Reviews are exempt, as in Kubernetes.
 */
public final class AdmissionPolicies implements AdmissionStep {
    private static final String GROUP = "admissionregistration.k8s.io";
    /** Exempt from policies, so that a broken policy can always be removed. */
    private static final Set<String> EXEMPT = Set.of("validatingadmissionpolicies",
            "validatingadmissionpolicybindings");

    private final Compiled<Binding> bindings;
    private final Compiled<Policy> policies;
    private final Authorizer authorizer;

    /**
     * Creates the plugin.
     *
     * @param store holds the policies and bindings
     * @param authorizer backs the CEL variable {@code authorizer}
     */
    public AdmissionPolicies(Store store, Authorizer authorizer) {
        this.bindings = new Compiled<>(store, "validatingadmissionpolicybindings." + GROUP, Binding::read);
        this.policies = new Compiled<>(store, "validatingadmissionpolicies." + GROUP, Policy::read);
        this.authorizer = authorizer;
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        List<Binding> bound = bindings.now();
        if (bound.isEmpty() || request.isReview()
                || (request.kind().group().equals(GROUP) && EXEMPT.contains(request.kind().plural()))) {
            return;
        }
        VersionedRequest write = new VersionedRequest(request);
        @Nullable
        StatusException refusal = null;
        for (Policy policy : policies.now()) {
            VersionedRequest matched = policy.criteria().match(write, cluster);
            if (matched == null) {
                continue;
            }
            WriteFacts facts = matched.facts(cluster, authorizer);
            for (Binding binding : bound) {
                if (binding.policy().equals(policy.name()) && binding.criteria().match(write, cluster) != null) {
                    StatusException said = check(policy, binding, matched, facts, cluster);
                    refusal = refusal == null ? said : refusal;
                }
            }
        }
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Evaluates a policy for one of its bindings, and returns the denial or null. */
    private static @Nullable StatusException check(Policy policy, Binding binding, VersionedRequest write,
            WriteFacts facts, ClusterReader cluster) {
        if (policy.fault() != null) {
            return misconfigured(policy, binding, write, "failed to configure policy: " + policy.fault());
        }
        List<Failure> failures = new ArrayList<>();
        Map<String, List<String>> noted = new LinkedHashMap<>();
        try {
            for (ObjectNode parameters : binding.parameters(policy.paramKind(), write, cluster)) {
                failures.addAll(policy.check(facts.with(parameters, policy.variables()), noted));
            }
        } catch (MisconfiguredException e) {
            return misconfigured(policy, binding, write, "failed to configure binding: " + e.getMessage());
        }
        noted.forEach((key, values) -> AuditNotes.add(write.request(), policy.name() + "/" + key,
                String.join(", ", values.stream().distinct().toList())));
        return failures.isEmpty() ? null : applyActions(policy, binding, write, failures);
    }

    private static @Nullable StatusException applyActions(Policy policy, Binding binding, VersionedRequest write,
            List<Failure> failures) {
        StatusException refusal = null;
        for (Failure failure : failures) {
            for (String action : binding.actions()) {
                switch (action) {
                    case "Deny" ->
                        refusal = refusal == null ? refusal(policy, binding, write, failure) : refusal;
                    case "Warn" -> write.request().warnings().add("Validation failed for ValidatingAdmissionPolicy '"
                            + policy.name() + "' with binding '" + binding.name() + "': " + failure.message());
                    case "Audit" ->
                        AuditNotes.add(write.request(), "validation.policy.admission.k8s.io/validation_failure",
                                note(policy, binding, failure));
                    default -> throw new IllegalStateException("binding " + binding.name() + " asks for " + action);
                }
            }
        }
        return refusal;
    }

    private static String note(Policy policy, Binding binding, Failure failure) {
        ObjectNode note = Json.object().put("message", failure.message()).put("policy", policy.name())
                .put("binding", binding.name()).put("expressionIndex", failure.index());
        binding.actions().forEach(note.putArray("validationActions")::add);
        return "[" + note + "]";
    }

    private static @Nullable StatusException misconfigured(Policy policy, Binding binding, VersionedRequest write,
            String why) {
        return policy.failsClosed() ? refusal(policy, binding, write, new Failure(-1, "Invalid", why)) : null;
    }

    private static StatusException refusal(Policy policy, Binding binding, VersionedRequest write, Failure failure) {
        String why = "ValidatingAdmissionPolicy '" + policy.name() + "' with binding '" + binding.name()
                + "' denied request: " + failure.message();
        String group = write.request().kind().group();
        String plural = write.request().kind().plural();
        String name = write.request().name().isEmpty() ? "Unknown" : write.request().name();
        int code = switch (failure.reason()) {
            case "Forbidden" -> 403;
            case "Unauthorized" -> 401;
            case "RequestEntityTooLarge" -> 413;
            default -> 422;
        };
        return new ApiStatus(code, failure.reason(),
                plural + (group.isEmpty() ? "" : "." + group) + " \"" + name + "\" is forbidden: " + why,
                new Details(name, group.isEmpty() ? null : group, plural, null, List.of(new Cause("", why, null)), 0))
                .exception();
    }
}
