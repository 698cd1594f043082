package dev.highlander.app.cli;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Objects;

/** Whether this process was started as {@code kubectl highlander}, whose defaults are kubectl's: the current context, and its namespace. */
public final class KubectlPlugin {
    private KubectlPlugin() {}

    /** What the user has typed before the subcommand, as the launcher says. */
    public static String command() {
        return System.getProperty("highlander.command", "highlander");
    }

    public static boolean isActive() {
        return command().startsWith("kubectl ");
    }

    /** The namespace of a client's context. */
    public static String namespace(KubernetesClient client) {
        return Objects.requireNonNullElse(client.getNamespace(), "default");
    }
}
