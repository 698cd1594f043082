package dev.highlander.workloads.injected.label;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.Workload;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.RenderCache;
import dev.highlander.workloads.pipeline.desired.Rendering;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates a workload's custom resource as it is written, by parsing its spec and by a dry run of its object.
 *
 * <p>Only an error that the write introduces rejects it, so a broken workload can still be suspended or repaired in steps. Quotas, rights and policies
 * may change, and an unknown field may be that of a newer release, so those only warn.
 */
record WorkloadAdmission(KubernetesApi api, WorkloadSettings settings) {
    record Result(List<String> errors, List<String> warnings) {
        Result() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    /** {@code old} is null for a new resource. */
    Result review(WorkloadResource resource, @Nullable WorkloadResource old) throws IOException {
        if (!settings.serves(resource) || (old != null && withoutSuspend(old).equals(withoutSuspend(resource)))) {
            return new Result();
        }
        Result found = check(resource);
        if (old == null || found.errors.isEmpty()) {
            return found;
        }
        Set<String> before = check(old).errors.stream().map(WorkloadAdmission::withoutIndexes)
                .collect(Collectors.toSet());
        boolean wasReadable = old.read(new Problems()).isPresent();
        Result result = new Result(new ArrayList<>(), found.warnings);
        for (String error : found.errors) {
            // An error of the old spec may have hidden others. Then only one in a changed field is known to be new.
            boolean introduced = !before.contains(withoutIndexes(error))
                    && (wasReadable || isInChangedField(error, resource, old));
            (introduced ? result.errors : result.warnings).add(error);
        }
        return result;
    }

    private Result check(WorkloadResource resource) throws IOException {
        Result result = new Result();
        Problems problems = new Problems();
        Workload workload = resource.read(problems).orElse(null);
        if (workload == null) {
            for (Problem problem : problems.list()) {
                boolean rejects = problem.severity() == Problem.Severity.ERROR
                        && !problem.expected().startsWith("unknown field");
                (rejects ? result.errors : result.warnings).add(DesiredStates.withoutLocation(problem));
            }
            return result;
        }
        for (Problem problem : problems.list()) {
            if (problem.severity() == Problem.Severity.WORKLOAD_ERROR) {
                result.errors.add(DesiredStates.withoutLocation(problem));
            }
        }
        HasMetadata main = render(workload);
        UpdateQuota quota = new UpdateQuota(api, settings.identity().tenant(), workload);
        dryRun(main, quota, result.errors, result.warnings);
        if (result.errors.isEmpty() && !(main instanceof Pod)) {
            Pod pod = PodTrial.podOf(new ManifestObject(ManifestObject.JSON.valueToTree(main)));
            dryRun(pod, quota, result.warnings, result.warnings);
        }
        return result;
    }

    /** Without the guard, which may need a registry. */
    private HasMetadata render(Workload workload) {
        Rendering rendering = new RenderCache(settings.identity(), settings.guardImage(), false,
                settings.singleServer(),
                new WorkloadMemory()).of(workload);
        HasMetadata main = rendering.plain().getFirst().object();
        rendering.safeguards().applyTo(main, rendering.spec());
        return main;
    }

    /** Adds the fields that Kubernetes finds invalid to one list, and any other refusal that would last to the second. */
    private void dryRun(HasMetadata object, UpdateQuota quota, List<String> invalid, List<String> refused)
            throws IOException {
        ObjectNode tree = ManifestObject.JSON.valueToTree(object);
        // With these labels the fence would ask for a leader's epoch.
        tree.withObject("/metadata/labels").remove(List.of(Marks.MANAGED_BY, Marks.TENANT));
        KubernetesApi.Response response = api.send("POST", ObjectName.of(object).collection() + "?dryRun=All",
                tree.toString());
        if (!Set.of(400, 403, 422).contains(response.status())) {
            return;
        }
        JsonNode status = ManifestObject.JSON.readTree(response.body());
        // The denial of an admission policy has the same code, but names no field.
        List<String> fields = status.at("/details/causes").valueStream().filter(cause -> cause.hasNonNull("field"))
                .map(cause -> "its " + object.getKind() + " would be invalid: " + cause.path("field").asText() + ": "
                        + cause.path("message").asText())
                .toList();
        if (response.status() == 422 && !fields.isEmpty()) {
            invalid.addAll(fields);
        } else if (!quota.hasRoomFor(object, status.path("message").asText())) {
            refused.add("its " + object.getKind() + " could not be created now: " + status.path("message").asText());
        }
    }

    /** An error of the spec begins with its path, such as {@code spec.ports[0].name}. */
    private static boolean isInChangedField(String error, WorkloadResource resource, WorkloadResource old) {
        String[] path = error.split("\\W", 3);
        return path[0].equals("spec")
                && !withoutSuspend(resource).path(path[1]).equals(withoutSuspend(old).path(path[1]));
    }

    /** An error stays the same when its item moves within a list. */
    private static String withoutIndexes(String error) {
        return error.replaceAll("\\[[0-9]+]", "");
    }

    private static JsonNode withoutSuspend(WorkloadResource resource) {
        return resource.getSpec() == null
                ? MissingNode.getInstance()
                : resource.getSpec().deepCopy().without("suspend");
    }
}
