package dev.highlander.e2e.generated;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.util.List;

/** What generated cases need of a cluster. Several threads use it at once. */
public interface Testbed {
    /** With a version appended, an image of busybox whose entry point sets {@code VERSION} and runs its arguments. */
    String VERSIONED_IMAGE = "localhost:5055/versioned:";

    KubernetesClient client();

    /** Runs a program with the given standard input; throws an {@link AssertionError} with its output if it fails. */
    void run(String input, List<String> words);

    /** The output of {@code highlander inject}; throws an {@link AssertionError} if that fails. */
    String inject(String manifest);

    /** The namespace of all cases. The chart's values do not name it. */
    String namespace();

    /** Installs the chart as the manual says, for all namespaces and on any nodes, unless it is installed. */
    void installControllers();

    /** Restarts the controllers, and waits until the webhooks trust only their new CAs. */
    void rotateCertificate();

    /** Uninstalls the chart, and checks that its admission objects are gone. */
    void uninstallControllers();

    /** A new directory that every node has at the same path, also while it is cut off. */
    Path newDirectory(String prefix);

    /** Drops all packets of a node. */
    void cut(String node);

    /** Ends a cut, and waits until the node is ready. */
    void reconnect(String node);
}
