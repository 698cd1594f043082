package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Strategy;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The strategy for pods: initial status, validation, warnings and graceful deletion. */
final class PodStrategy implements Strategy {
    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final FieldPath STATUS = FieldPath.of("status");
    private static final FieldPath ANNOTATIONS = FieldPath.of("metadata", "annotations");

    @Override
    public void prepareForCreate(ObjectNode created) {
        ObjectNode spec = Tree.make(created, "spec");
        graceOfAtLeastOne(spec);
        PodLevelResources.fillRequests(spec);
        SchedulingRules.applyLabelKeys(created);
        PodAnnotationRules.mirrorAppArmor(created);
        ObjectNode status = created.putObject("status");
        status.put("phase", "Pending");
        if (!Tree.list(spec, "schedulingGates").isEmpty()) {
            ObjectNode condition = status.putArray("conditions").addObject().put("type", "PodScheduled");
            condition.put("status", "False").putNull("lastProbeTime").set("lastTransitionTime",
                    created.path("metadata").get("creationTimestamp"));
            condition.put("reason", "SchedulingGated").put("message",
                    "Scheduling is blocked due to non-empty scheduling gates");
        }
        status.put("qosClass", QualityOfService.of(spec));
    }

    @Override
    public void prepareForUpdate(ObjectNode updated, ObjectNode old) {
        ObjectNode before = Tree.view(old, "spec");
        PodLevelResources.keepRequests(Tree.make(updated, "spec"), before);
        if (Tree.number(before, "terminationGracePeriodSeconds") < 0) {
            graceOfAtLeastOne(Tree.make(updated, "spec"));
        }
    }

    @Override
    public void prepareForStatusUpdate(ObjectNode updated, ObjectNode old) {
        ObjectNode metadata = Tree.make(updated, "metadata");
        JsonNode owners = Tree.view(old, "metadata").get("ownerReferences");
        if (owners == null) {
            metadata.remove("ownerReferences");
        } else {
            metadata.set("ownerReferences", owners);
        }
        ObjectNode status = Tree.make(updated, "status");
        if (!status.has("observedGeneration") && old.path("status").has("observedGeneration")) {
            // An older client drops the field that it does not know.
            status.set("observedGeneration", old.path("status").path("observedGeneration"));
        }
        Tree.orTextIfEmpty(status, "qosClass", Tree.text(Tree.view(old, "status"), "qosClass"));
        if (Tree.text(status, "qosClass").isEmpty()) {
            status.remove("qosClass");
        }
    }

    @Override
    public void validate(ObjectNode object, Problems problems) {
        ObjectNode spec = Tree.view(object, "spec");
        PodAnnotationRules.check(object, ANNOTATIONS, problems);
        PodSpecRules.spec(spec, false, SPEC, problems);
        ContainerRules.each(spec, SPEC, (container, path) -> {
            String image = Tree.text(container, "image");
            Check.invalidIf(!image.equals(image.strip()), container, "image", path, problems,
                    "must not have leading or trailing whitespace");
        });
    }

    @Override
    public void validateUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        PodAnnotationRules.change(updated, old, ANNOTATIONS, problems);
        PodUpdateRules.check(Tree.view(updated, "spec"), Tree.view(old, "spec"), SPEC, problems);
    }

    @Override
    public void validatePartUpdate(String subresource, ObjectNode updated, ObjectNode old, Problems problems) {
        PodParts.validate(subresource, updated, old, problems);
    }

    /** Runs the checks that apply only on creation. */
    @Override
    public void validateByRules(ObjectNode object, @Nullable ObjectNode old, Problems problems) {
        if (old != null) {
            return;
        }
        problems.unsettle();
        ObjectNode spec = Tree.view(object, "spec");
        Check.absent(spec, "ephemeralContainers", SPEC, problems, "cannot be set on create");
        if (Tree.has(spec, "schedulingGates")) {
            Check.absent(spec, "nodeName", SPEC, problems, "cannot be set until all schedulingGates have been cleared");
        }
        PodAnnotationRules.checkProfiles(object, SPEC, problems);
    }

    /** Validates the status. A terminated container that will not be restarted must stay terminated. */
    @Override
    public void validateStatusUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        ObjectNode status = Tree.view(updated, "status");
        String restart = Tree.text(Tree.view(old, "spec"), "restartPolicy");
        Check.formatIfGiven(status, "nominatedNodeName", STATUS, problems, NameFormats::dnsSubdomain);
        List<JsonNode> claims = updated.path("spec").path("resourceClaims").findValues("name");
        Check.each(status, "resourceClaimStatuses", STATUS,
                (claim, path) -> Check.invalidIf(!claims.contains(claim.path("name")), claim, "name", path, problems,
                        "must match the name of an entry in `spec.resourceClaims`"));
        StatusRules.pod(status, Tree.view(old, "status"), problems);
        if (restart.equals("Always")) {
            return;
        }
        ArrayNode before = Tree.list(Tree.view(old, "status"), "containerStatuses");
        ArrayNode now = Tree.list(status, "containerStatuses");
        for (JsonNode was : before) {
            JsonNode terminated = Tree.view(was, "state").get("terminated");
            boolean mayStartAgain = restart.equals("OnFailure") && Tree.number(terminated, "exitCode") != 0;
            if (terminated == null || terminated.isNull() || mayStartAgain) {
                continue;
            }
            for (int i = 0; i < now.size(); i++) {
                if (Tree.text(now.get(i), "name").equals(Tree.text(was, "name"))
                        && !Tree.has(Tree.view(now.get(i), "state"), "terminated")) {
                    problems.forbidden(STATUS.field("containerStatuses").index(i).field("state"),
                            "may not be transitioned to non-terminated state");
                }
            }
        }
    }

    @Override
    public List<String> warnings(ObjectNode object) {
        return PodWarnings.of(object, FieldPath.ROOT);
    }

    @Override
    public long graceSeconds(ObjectNode object, long requested) {
        ObjectNode spec = Tree.view(object, "spec");
        String phase = Tree.text(Tree.view(object, "status"), "phase");
        if (Tree.text(spec, "nodeName").isEmpty() || phase.equals("Succeeded") || phase.equals("Failed")) {
            return 0;
        }
        long seconds = requested >= 0 ? requested : Tree.number(spec, "terminationGracePeriodSeconds");
        return seconds < 0 ? 1 : seconds;
    }

    /** Replaces a negative grace period with one second. */
    private static void graceOfAtLeastOne(ObjectNode spec) {
        if (Tree.number(spec, "terminationGracePeriodSeconds") < 0) {
            spec.put("terminationGracePeriodSeconds", 1);
        }
    }
}
