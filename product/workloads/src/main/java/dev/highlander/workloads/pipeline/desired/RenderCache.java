package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.GuardRules;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.RenderIdentity;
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
    private final boolean guardByDefault;
    private final boolean singleServer;
    private final Map<WorkloadKey, Entry> cache;
    private volatile boolean versionKnown;
    private volatile boolean modernCluster = true;

    private record Entry(Workload declared, Rendering rendering, ProcessWork work) {}

    public RenderCache(RenderIdentity identity, String guardImage, boolean guardByDefault, boolean singleServer,
            WorkloadMemory memory) {
        this.guardByDefault = guardByDefault;
        this.singleServer = singleServer;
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

    public Rendering of(Workload workload) {
        return entry(workload).rendering;
    }

    /** Of a process. */
    public ProcessWork workOf(Workload workload) {
        return entry(workload).work;
    }

    // An unchanged workload keeps its instance; comparing by value would cost as much as the digests.
    @SuppressWarnings("ReferenceEquality")
    private Entry entry(Workload workload) {
        Entry entry = cache.get(workload.key());
        if (entry == null || entry.declared != workload
                || entry.rendering.safeguards().modernCluster() != modernCluster) {
            Workload resolved = new Workload(workload.key(), workload.origin(),
                    workload.spec()
                            .map(spec -> GuardRules.resolve(spec, guardByDefault && modernCluster, singleServer)),
                    workload.reference());
            // A default must not make a workload depend on a registry.
            boolean readsImages = workload.spec().flatMap(spec -> spec.template().guard()).isPresent();
            entry = new Entry(workload, Rendering.of(resolved, identity, guardImage, modernCluster, readsImages),
                    new ProcessWork(workload, identity));
            cache.put(workload.key(), entry);
        }
        return entry;
    }
}
