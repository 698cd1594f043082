package dev.highlander.workloads.base.api;

import dev.highlander.resources.config.GuardConfig;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;

/**
 * The settings of a workload controller.
 *
 * @param identity who it is
 * @param namespace its namespace: custom resources here are its own unless their label names another tenant
 * @param everyNamespace whether custom resources without a tenant's label are its own in every namespace; for a controller that is alone
 *            in its cluster
 * @param workers how many workloads may be worked on at once
 * @param writeBound the longest that a write to the API server may take to happen; the ownership must last for it
 * @param guardImage the image that supplies guarded pods with their agent and gate
 * @param guard what applies to all guards
 * @param singleServer whether the cluster is one {@code up} with a store of its own, where {@code failover} needs no lease
 */
public record WorkloadSettings(RenderIdentity identity, String namespace, boolean everyNamespace, int workers,
        Duration writeBound, String guardImage, GuardConfig guard, boolean singleServer) {
    /** The name that {@code highlander image} gives the image unless it is told another. */
    public static final String DEFAULT_GUARD_IMAGE = "k8-highlander:0.11.0-SNAPSHOT";

    private static final int WORKERS = 16;
    private static final Duration LONGEST_WRITE = Duration.ofSeconds(2);

    /** For a cluster that may have several machines. */
    public WorkloadSettings(RenderIdentity identity, String namespace, boolean everyNamespace, int workers,
            Duration writeBound, String guardImage, GuardConfig guard) {
        this(identity, namespace, everyNamespace, workers, writeBound, guardImage, guard, false);
    }

    /** Without settings for guards. */
    public WorkloadSettings(RenderIdentity identity, String namespace, boolean everyNamespace, int workers,
            Duration writeBound, String guardImage) {
        this(identity, namespace, everyNamespace, workers, writeBound, guardImage, GuardConfig.NONE);
    }

    /** With the default image for guards. */
    public WorkloadSettings(RenderIdentity identity, String namespace, boolean everyNamespace, int workers,
            Duration writeBound) {
        this(identity, namespace, everyNamespace, workers, writeBound, DEFAULT_GUARD_IMAGE);
    }

    /** Whether an object is this tenant's: by its label, or without one by its namespace. */
    public boolean serves(HasMetadata object) {
        String tenant = new MarkedObject(object).label(Marks.TENANT);
        return tenant.isEmpty()
                ? everyNamespace || namespace.equals(object.getMetadata().getNamespace())
                : tenant.equals(identity.tenant());
    }

    /** The same with another image for guards. */
    public WorkloadSettings withGuardImage(String image) {
        return new WorkloadSettings(identity, namespace, everyNamespace, workers, writeBound, image, guard,
                singleServer);
    }

    /** The same with other settings for guards. */
    public WorkloadSettings withGuard(GuardConfig other) {
        return new WorkloadSettings(identity, namespace, everyNamespace, workers, writeBound, guardImage, other,
                singleServer);
    }

    /** The same with another value of {@link #singleServer}. */
    public WorkloadSettings withSingleServer(boolean single) {
        return new WorkloadSettings(identity, namespace, everyNamespace, workers, writeBound, guardImage, guard,
                single);
    }

    /** Settings with sixteen workers and a bound of two seconds. */
    public static WorkloadSettings of(RenderIdentity identity, String namespace, boolean everyNamespace) {
        return new WorkloadSettings(identity, namespace, everyNamespace, WORKERS, LONGEST_WRITE);
    }

    /**
     * The same for a lease of this time to live: a write may take a quarter of it, and two seconds at most. Renewed at a third, a lease always lasts
     * for that; a bound that it never lasts for would let an owner do nothing, ever.
     */
    public WorkloadSettings within(Duration ttl) {
        Duration quarter = ttl.dividedBy(4);
        return new WorkloadSettings(identity, namespace, everyNamespace, workers,
                quarter.compareTo(LONGEST_WRITE) < 0 ? quarter : LONGEST_WRITE, guardImage, guard, singleServer);
    }
}
