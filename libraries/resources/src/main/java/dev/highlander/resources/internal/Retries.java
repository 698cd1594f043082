package dev.highlander.resources.internal;

import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.RestartPolicy;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;

/**
 * Defines the default retry limits of cron jobs and processes, and decides whether a cron job retries in the same pod
 * or in a new one.
 */
public final class Retries {
    /** Kubernetes' default. */
    public static final int DEFAULT_BACKOFF_LIMIT = 6;
    /** The default of a process with an image. */
    public static final int DEFAULT_MAX_RESTARTS = 5;

    private Retries() {}

    /**
     * Whether the kubelet restarts the program in its pod, because a retry may rely on what the pod has prepared. Otherwise each attempt gets a pod of its
     * own, which is the only way for Kubernetes to keep to {@code backoffLimit} exactly.
     */
    public static boolean areInPlace(CronJobSpec spec) {
        return spec.restartPolicy() == RestartPolicy.OnFailure
                && spec.limits().backoffLimit().orElse(DEFAULT_BACKOFF_LIMIT) > 0
                && spec.template().template().map(PodTemplateSpec::getSpec).filter(Retries::keepsState).isPresent();
    }

    private static boolean keepsState(PodSpec pod) {
        return pod.getInitContainers().stream().anyMatch(container -> !"Always".equals(container.getRestartPolicy()))
                || pod.getVolumes().stream()
                        .anyMatch(volume -> volume.getEmptyDir() != null || volume.getEphemeral() != null);
    }
}
