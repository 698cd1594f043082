package dev.highlander.workloads;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.render.RenderIdentity;
import dev.highlander.workloads.render.Rendered;
import dev.highlander.workloads.render.Renderer;
import dev.highlander.workloads.render.Safeguards;
import dev.highlander.workloads.render.WorkloadGuard;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renders workloads and caches their digests, which cost far more than the objects. Every call returns fresh objects. Thread-safe. */
final class Renderings {
    private static final Logger log = LoggerFactory.getLogger(Renderings.class);
    private static final Pattern BEFORE_1_29 = Pattern.compile("v1\\.(1[0-9]|2[0-8])\\..*");

    private final RenderIdentity identity;
    private final String guardImage;
    private final ConcurrentHashMap<WorkloadKey, Digests> cache = new ConcurrentHashMap<>();
    private volatile boolean versionKnown;
    private volatile boolean modernCluster = true;

    private record Digests(Workload workload, List<String> fingerprints, String program, String template) {}

    Renderings(RenderIdentity identity, String guardImage) {
        this.guardImage = guardImage;
        this.identity = identity;
    }

    /** Asks the API server for its version, unless that is known. */
    void detectVersion(KubernetesClient client) {
        if (versionKnown) {
            return;
        }
        try {
            String version = Optional.ofNullable(client.getKubernetesVersion()).map(info -> info.getGitVersion())
                    .orElse("");
            modernCluster = !BEFORE_1_29.matcher(version).matches();
            versionKnown = true;
            if (!modernCluster) {
                log.warn(
                        "Kubernetes is older than 1.29: a deleted pod of a service or cron run may overlap with its replacement version={}",
                        version);
            }
        } catch (KubernetesClientException e) {
            log.info("cannot read the Kubernetes version; assuming 1.29 or later error=\"{}\"", e.getMessage());
        }
    }

    /** The objects to write for a workload, the main one first. */
    List<Rendered> of(Workload workload) {
        Digests digests = digests(workload);
        List<Rendered> objects = plain(workload);
        new Safeguards(digests.program, digests.template, modernCluster).applyTo(objects.getFirst().object(),
                workload.spec().orElseThrow());
        guard(workload).ifPresent(settings -> WorkloadGuard.applyTo(objects.getFirst().object(), workload, settings));
        return objects;
    }

    /** How a workload's pods are guarded, if they are. */
    Optional<GuardSettings> guard(Workload workload) {
        return WorkloadGuard.settings(workload, fingerprint(workload), guardImage, identity);
    }

    /** The fingerprint of a workload's main object. */
    String fingerprint(Workload workload) {
        return digests(workload).fingerprints.getFirst();
    }

    /** The same without {@link Safeguards}, to compare with what an earlier version wrote. */
    List<Rendered> plain(Workload workload) {
        return Renderer.desired(workload, identity, digests(workload).fingerprints);
    }

    /** See {@link PodTemplates#program}. */
    String program(Workload workload) {
        return digests(workload).program;
    }

    void forget(WorkloadKey key) {
        cache.remove(key);
    }

    // An unchanged workload keeps its instance; comparing by value would cost as much as the digests.
    @SuppressWarnings("ReferenceEquality")
    private Digests digests(Workload workload) {
        Digests cached = cache.get(workload.key());
        if (cached != null && cached.workload == workload) {
            return cached;
        }
        List<Rendered> objects = Renderer.desired(workload, identity);
        HasMetadata main = objects.getFirst().object();
        Digests fresh = new Digests(workload, objects.stream().map(Rendered::fingerprint).toList(),
                PodTemplates.program(main), main instanceof Pod ? "" : PodTemplates.fingerprint(main));
        cache.put(workload.key(), fresh);
        return fresh;
    }
}
