package dev.highlander.workloads.pipeline.render;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.Volume;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a pod's spec says, however it is written: without what an API server fills in, without an order that means nothing and without names
 * that only hold it together. Pods that are alike run the same.
 *
 * <p>By this what a Go controller laid down is recognised as what is wanted, and what somebody has changed by hand as what is not. How long
 * a pod may take to end is left out: that is no reason to end it.
 */
public record PodLikeness(Map<String, Part> containers, Map<String, String> nodeSelector, String restartPolicy,
        String serviceAccount, Set<String> pullSecrets, Set<JsonNode> tolerations, JsonNode affinity) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String ACCOUNT_TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount";

    /**
     * A container.
     *
     * @param amounts requests and limits as numbers
     * @param mounts what is seen under each path
     * @param check the page that is asked for its health; empty for none
     */
    public record Part(String image, List<String> command, List<String> args, Map<String, JsonNode> env,
            JsonNode envFrom, Map<String, BigDecimal> amounts, Set<String> ports, Map<String, String> mounts,
            String check, JsonNode rights) {}

    /** What the spec says. */
    public static PodLikeness of(PodSpec spec) {
        Map<String, String> volumes = new HashMap<>();
        spec.getVolumes().forEach(volume -> volumes.put(volume.getName(), source(volume)));
        Map<String, Part> containers = new HashMap<>();
        spec.getContainers().forEach(container -> containers.put(container.getName(), part(container, volumes)));
        Set<String> secrets = new HashSet<>();
        spec.getImagePullSecrets().stream().map(LocalObjectReference::getName).forEach(secrets::add);
        Set<JsonNode> tolerations = new HashSet<>();
        spec.getTolerations().stream().filter(toleration -> !isUsual(toleration)).map(PodLikeness::tree)
                .forEach(tolerations::add);
        return new PodLikeness(containers, orEmpty(spec.getNodeSelector()),
                requireNonNullElse(spec.getRestartPolicy(), "Always"),
                requireNonNullElse(spec.getServiceAccountName(), "default"), secrets, tolerations,
                tree(spec.getAffinity()));
    }

    private static Part part(Container container, Map<String, String> volumes) {
        Map<String, JsonNode> env = new HashMap<>();
        container.getEnv().forEach(variable -> env.put(variable.getName(), variable.getValueFrom() == null
                ? tree(requireNonNullElse(variable.getValue(), ""))
                : tree(variable.getValueFrom())));
        Map<String, BigDecimal> amounts = new HashMap<>();
        if (container.getResources() != null) {
            numbers("limits.", container.getResources().getLimits(), amounts);
            // Of a pod, an API server takes limits for requests that are missing.
            numbers("requests.", container.getResources().getLimits(), amounts);
            numbers("requests.", container.getResources().getRequests(), amounts);
        }
        Set<String> ports = new HashSet<>();
        container.getPorts().forEach(port -> ports.add(port.getName() + ":" + port.getContainerPort()));
        Map<String, String> mounts = new HashMap<>();
        container.getVolumeMounts().stream().filter(mount -> !mount.getMountPath().equals(ACCOUNT_TOKEN))
                // A claim's volume is not among those of a template: it keeps its name.
                .forEach(mount -> mounts.put(mount.getMountPath(),
                        volumes.getOrDefault(mount.getName(), mount.getName())));
        return new Part(container.getImage(), container.getCommand(),
                container.getArgs().stream().map(PodLikeness::script).toList(), env, tree(container.getEnvFrom()),
                amounts, ports, mounts, check(container.getReadinessProbe()) + check(container.getLivenessProbe()),
                tree(container.getSecurityContext()));
    }

    /** The Go controller begins a script with a line and a blank that say nothing to the shell. */
    private static String script(String argument) {
        return argument.replaceFirst("^#!/bin/sh\\n", "").replaceFirst("^set -e\\n+", "set -e\n");
    }

    private static String source(Volume volume) {
        if (volume.getConfigMap() != null) {
            return "config map " + volume.getConfigMap().getName();
        }
        if (volume.getSecret() != null) {
            return "secret " + volume.getSecret().getSecretName();
        }
        return volume.getPersistentVolumeClaim() != null ? volume.getName() : tree(volume).toString();
    }

    /** The Go controller has processes asked by a command whether they are there, which their node knows without asking. */
    private static String check(@Nullable Probe probe) {
        return probe == null || probe.getHttpGet() == null
                ? ""
                : probe.getHttpGet().getPort().getValue() + probe.getHttpGet().getPath() + " ";
    }

    /** Every pod is given these two. */
    private static boolean isUsual(Toleration toleration) {
        return toleration.getTolerationSeconds() != null && toleration.getTolerationSeconds() == 300
                && ("node.kubernetes.io/not-ready".equals(toleration.getKey())
                        || "node.kubernetes.io/unreachable".equals(toleration.getKey()));
    }

    private static void numbers(String prefix, @Nullable Map<String, Quantity> quantities,
            Map<String, BigDecimal> into) {
        orEmpty(quantities).forEach(
                (name, amount) -> into.put(prefix + name, amount.getNumericalAmount().stripTrailingZeros()));
    }

    private static JsonNode tree(@Nullable Object value) {
        return JSON.valueToTree(value);
    }

    private static <V> Map<String, V> orEmpty(@Nullable Map<String, V> map) {
        return map == null ? Map.of() : map;
    }
}
