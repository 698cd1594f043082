package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodWriter;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds a Job's pods from its template. */
final class JobPods {
    private static final String VARIABLE = "JOB_COMPLETION_INDEX";
    /** A generated name has 63 characters, five of which the API server adds. */
    private static final int LONGEST_PREFIX = 58;

    private JobPods() {}

    /** Builds the pod for a completion index, which may be {@link JobPodMetadata#NONE}. */
    static Pod create(JobSnapshot snapshot, int index) {
        Job job = snapshot.job();
        Pod pod = PodWriter.from(job.getSpec().getTemplate(), job);
        Set<String> finalizers = new LinkedHashSet<>(
                requireNonNullElse(pod.getMetadata().getFinalizers(), List.<String>of()));
        finalizers.add(JobPodMetadata.TRACKING);
        PodBuilder builder = new PodBuilder(pod).editMetadata().withFinalizers(List.copyOf(finalizers)).endMetadata();
        return index == JobPodMetadata.NONE ? builder.build() : indexed(builder, snapshot, index);
    }

    private static Pod indexed(PodBuilder builder, JobSnapshot snapshot, int index) {
        Pod pod = builder.build();
        String name = snapshot.job().getMetadata().getName();
        return builder.editMetadata()
                .withGenerateName(prefix(name, index))
                .addToLabels(JobPodMetadata.INDEX, String.valueOf(index))
                .addToAnnotations(JobPodMetadata.INDEX, String.valueOf(index))
                .addToAnnotations(failures(snapshot, snapshot.awaitingSuccessor().get(index)))
                .endMetadata()
                .editSpec()
                .withHostname(name + "-" + index)
                .withInitContainers(withIndexVariable(pod.getSpec().getInitContainers()))
                .withContainers(withIndexVariable(pod.getSpec().getContainers()))
                .endSpec()
                .build();
    }

    static String prefix(String job, int index) {
        String end = "-" + index + "-";
        return job.substring(0, Math.min(job.length(), LONGEST_PREFIX - end.length())) + end;
    }

    /** Returns the failure count annotations, continuing from the index's last failed pod. */
    private static Map<String, String> failures(JobSnapshot snapshot, @Nullable JobPod before) {
        if (snapshot.settings().backoffLimitPerIndex() == null) {
            return Map.of();
        }
        int counted = 0;
        int ignored = 0;
        if (before != null) {
            boolean counts = before.policyMatch().counts();
            counted = JobPodMetadata.failuresBefore(before.pod()) + (counts ? 1 : 0);
            ignored = JobPodMetadata.ignoredBefore(before.pod()) + (counts ? 0 : 1);
        }
        Map<String, String> annotations = new HashMap<>();
        annotations.put(JobPodMetadata.FAILURES, String.valueOf(counted));
        if (ignored > 0) {
            annotations.put(JobPodMetadata.IGNORED_FAILURES, String.valueOf(ignored));
        }
        return Collections.unmodifiableMap(annotations);
    }

    /** Adds JOB_COMPLETION_INDEX to each container that does not define it. */
    private static List<Container> withIndexVariable(@Nullable List<Container> containers) {
        return requireNonNullElse(containers, List.<Container>of()).stream().map(JobPods::withIndexVariable).toList();
    }

    private static Container withIndexVariable(Container container) {
        boolean told = requireNonNullElse(container.getEnv(), List.<EnvVar>of()).stream()
                .anyMatch(variable -> VARIABLE.equals(variable.getName()));
        return told
                ? container
                : new ContainerBuilder(container).addToEnv(new EnvVarBuilder().withName(VARIABLE).withNewValueFrom()
                        .withNewFieldRef().withFieldPath("metadata.labels['" + JobPodMetadata.INDEX + "']")
                        .endFieldRef()
                        .endValueFrom().build()).build();
    }
}
