package dev.highlander.guard.internal.pod;

import dev.highlander.guard.internal.api.WatchCache;
import dev.highlander.guard.internal.rollout.BlockedRollout;
import dev.highlander.guard.lease.KubernetesApi;
import java.io.IOException;
import java.util.Map;

/**
 * Compares an injected Deployment or StatefulSet, the <i>primary</i>, with the Deployment that holds its standbys. Tools that take a manifest change
 * both, but {@code kubectl scale}, {@code set image}, {@code rollout undo} and {@code delete} change only the primary.
 */
public final class StandbyObject {
    /** What follows the primary's name. */
    public static final String SUFFIX = "-standby";
    /** With the value {@code true} on the object, in its selector and on its pods. */
    public static final String LABEL = "highlander.plexobject.io/standby";
    /** The annotation with a digest of the template that {@code inject} wrote for an object with standbys. A standby object has its primary's. */
    public static final String REVISION = "highlander.plexobject.io/revision";

    private final String path;
    private final String standbyPath;

    /**
     * The primary as it is now.
     *
     * @param stopped whether it is gone or has no replicas, or its manifest no longer has standbys
     * @param images by the names of their containers
     * @param edited whether its pods' spec differs from that of the standby object
     */
    public record Primary(boolean stopped, Guard guard, String revision, Map<String, String> images, boolean edited) {
        static final Primary STOPPED = new Primary(true, Guard.NONE, "", Map.of(), false);
    }

    /** How the primary's pods get their guard. */
    public enum Guard {
        INJECTED, LABEL, NONE
    }

    /** For a primary such as {@code deployments/NAME}. */
    public StandbyObject(String namespace, String primary) {
        this.path = "/apis/apps/v1/namespaces/" + namespace + "/" + primary;
        this.standbyPath = "/apis/apps/v1/namespaces/" + namespace + "/deployments"
                + primary.substring(primary.indexOf('/')) + SUFFIX;
    }

    /** Reads both from the API server's cache. A 403 counts as a missing object, so check that the agent may still read its pod before you act on that. */
    public Primary read(KubernetesApi api) throws IOException {
        FlatTemplate primary = FlatTemplate.read(api, path + WatchCache.CACHED).orElse(null);
        if (primary == null || primary.fields().containsKey("/metadata/deletionTimestamp")
                || "0".equals(primary.fields().get("/spec/replicas"))) {
            return Primary.STOPPED;
        }
        boolean edited = FlatTemplate.read(api, standbyPath + WatchCache.CACHED)
                .filter(standbys -> standbys.spec().equals(primary.spec())).isEmpty();
        return new Primary(false, guardOf(primary), primary.annotation(REVISION), primary.images(), edited);
    }

    private static Guard guardOf(FlatTemplate template) {
        if (template.hasAgent()) {
            return Guard.INJECTED;
        }
        return template.label(BlockedRollout.GUARD).equals("true") ? Guard.LABEL : Guard.NONE;
    }
}
