package dev.highlander.app.shards;

import dev.highlander.app.cli.HomeDirectory;
import dev.highlander.app.cli.KubectlPlugin;
import dev.highlander.app.cli.data.DataDirectories;
import dev.highlander.app.connect.Clusters;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the cluster and the namespace, with kubectl's defaults. */
final class ClusterTarget {
    private static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount/token");

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Path to the kubeconfig file. Default: KUBECONFIG, the pod's service account, ~/.kube/config, or else ~/.highlander/kubeconfig.")
    @Nullable
    Path kubeconfig;

    @Option(names = "--context", paramLabel = "NAME", description = "The kubeconfig's context. Default: the current one.")
    @Nullable
    String context;

    @Option(names = {"-n",
        "--namespace"}, paramLabel = "NAME", description = "The namespace. Default: that of the kubeconfig, or else default.")
    @Nullable
    String namespace;

    /** A client; the caller closes it. */
    KubernetesClient connect(Map<String, String> environment) {
        // Several files are merged, as kubectl does.
        boolean merged = kubeconfig == null && environment.getOrDefault("KUBECONFIG", "").contains(File.pathSeparator);
        return Clusters.connect(merged ? Optional.empty() : file(environment, Path.of(System.getProperty("user.home"))),
                Optional.ofNullable(context));
    }

    /** The kubeconfig; empty in a pod where none is configured. */
    Optional<Path> file(Map<String, String> environment, Path accountHome) {
        if (kubeconfig != null) {
            return Optional.of(kubeconfig);
        }
        Optional<Path> told = Arrays.stream(environment.getOrDefault("KUBECONFIG", "").split(File.pathSeparator, -1))
                .filter(name -> !name.isEmpty()).map(Path::of).findFirst();
        if (told.isPresent() || Files.isReadable(SERVICE_ACCOUNT)) {
            return told;
        }
        HomeDirectory home = HomeDirectory.of(environment, accountHome);
        return Stream.of(home.resolve(".kube/config"), DataDirectories.of(home).preferred().resolve("kubeconfig"))
                .filter(Files::isReadable)
                .findFirst();
    }

    /** The selected namespace. */
    String namespace(KubernetesClient client) {
        return namespace != null ? namespace : KubectlPlugin.namespace(client);
    }
}
