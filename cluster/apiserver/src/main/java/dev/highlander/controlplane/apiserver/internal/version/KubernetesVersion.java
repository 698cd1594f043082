package dev.highlander.controlplane.apiserver.internal.version;

/** The Kubernetes version that the embedded cluster implements. {@code docs/internals/kubernetes-version.md} says how to change it. */
public final class KubernetesVersion {
    public static final int MINOR = 34;
    /** Major and minor version, without a prefix. */
    public static final String RELEASE = "1." + MINOR;
    /** The release's first Git tag. */
    public static final String TAG = "v" + RELEASE + ".0";

    private KubernetesVersion() {}

    /** The version that the API server and the nodes report, with Highlander's own as build metadata. */
    public static String gitVersion(String highlander) {
        return TAG + "+highlander-" + highlander;
    }
}
