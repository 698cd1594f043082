package dev.highlander.controlplane.node.env;

/** A ConfigMap, Secret or other value that a container needs is missing. It may appear later. */
public final class ConfigurationMissing extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the error with the kubelet's message. */
    public ConfigurationMissing(String message) {
        super(message);
    }
}
