package dev.highlander.workloads.internal.desired;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.internal.cache.WorkloadMemory;
import dev.highlander.workloads.render.RenderIdentity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches each workload's {@link Rendering}, whose digests cost far more than its objects. Thread-safe. */
public final class RenderCache {
    private static final Logger log = LoggerFactory.getLogger(RenderCache.class);
    private static final Pattern BEFORE_1_29 = Pattern.compile("v1\\.(1[0-9]|2[0-8])\\..*");

    private final RenderIdentity identity;
    private final String guardImage;
    private final Map<WorkloadKey, Rendering> cache;
    private volatile boolean versionKnown;
    private volatile boolean modernCluster = true;

    public RenderCache(RenderIdentity identity, String guardImage, WorkloadMemory memory) {
        this.cache = memory.newMap();
        this.guardImage = guardImage;
        this.identity = identity;
    }

    /** Asks the API server for its version, unless that is known. */
    public void detectVersion(KubernetesClient client) {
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

    // An unchanged workload keeps its instance; comparing by value would cost as much as the digests.
    @SuppressWarnings("ReferenceEquality")
    public Rendering of(Workload workload) {
        Rendering rendering = cache.get(workload.key());
        if (rendering == null || rendering.workload() != workload
                || rendering.safeguards().modernCluster() != modernCluster) {
            rendering = Rendering.of(workload, identity, guardImage, modernCluster);
            cache.put(workload.key(), rendering);
        }
        return rendering;
    }

}
