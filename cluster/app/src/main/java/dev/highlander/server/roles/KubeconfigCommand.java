package dev.highlander.server.roles;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.DataDirectories;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.pki.PkiException;
import dev.highlander.reconcile.connection.KubeconfigException;
import dev.highlander.reconcile.connection.Kubeconfigs;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Issues a kubeconfig for a user, a node or a control plane component. */
@Command(name = "kubeconfig", mixinStandardHelpOptions = true, description = {
    "Writes a kubeconfig with a client certificate signed by the cluster's CA.",
    "Run it on the machine with the API server's data directory."}, footer = {"", "Examples:",
        "  highlander kubeconfig scheduler --out scheduler.kubeconfig",
        "  highlander kubeconfig controller-manager --out controllers.kubeconfig",
        "  highlander kubeconfig node:w1 --address 10.0.0.7 --server https://10.0.0.1:6443 --out w1.kubeconfig",
        "  highlander kubeconfig jane --group developers --out jane.kubeconfig", "",
        "The file is a credential for that user until the certificate expires, in one year.",
        "Exit code 0 if it is written, 2 for a usage or configuration error."})
public final class KubeconfigCommand implements Callable<Integer> {
    @Parameters(paramLabel = "USER", description = "scheduler, controller-manager, admin, node:NAME, or any other user's name.")
    String user = "";

    @Option(names = "--group", paramLabel = "GROUP", description = "A group of the user, for role bindings; repeatable.")
    List<String> groups = new ArrayList<>();

    @Option(names = "--address", paramLabel = "ADDRESS", description = "A host name or IP address at which API servers reach the node; repeatable. Default: 127.0.0.1.")
    List<String> addresses = new ArrayList<>();

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The cluster's data directory. Default: ~/.highlander, or that of the unit highlander-up.")
    @Nullable
    Path dataDirectory;

    @Option(names = "--server", paramLabel = "URL", description = "The API server's URL. Default: that of the cluster's own kubeconfig.")
    @Nullable
    URI server;

    @Option(names = "--out", required = true, paramLabel = "FILE", description = "The file to write; only its owner can read it.")
    Path out = Path.of("kubeconfig");

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() {
        Path data = dataDirectory != null ? dataDirectory : DataDirectories.current().preferred();
        if (!Files.exists(data.resolve("pki").resolve("ca.key"))) {
            throw new UserError("there is no cluster CA in " + data.resolve("pki")
                    + "; run this on the API server's machine, or set --data-dir");
        }
        Access access = Access.of(user, groups);
        try {
            ClusterPki pki = ClusterPki.open(data.resolve("pki"), List.of(), InstantSource.system());
            Credential credential = access.write(pki, addresses.isEmpty() ? List.of("127.0.0.1") : addresses,
                    server != null ? server : present(data.resolve("kubeconfig")), out);
            var said = spec.commandLine().getOut();
            said.println(out + " has the credentials of " + access.name()
                    + (access.groups().isEmpty() ? "" : " of " + String.join(", ", access.groups())) + ", until "
                    + credential.certificate().getNotAfter().toInstant());
            said.flush();
        } catch (PkiException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
        return ExitCode.OK;
    }

    private static URI present(Path kubeconfig) {
        if (!Files.isReadable(kubeconfig)) {
            throw new UserError(
                    "there is no " + kubeconfig + " with the API server's address; set --server");
        }
        try {
            return URI.create(Kubeconfigs.server(kubeconfig));
        } catch (KubeconfigException e) {
            throw new UserError(e.getMessage() + "; set the API server's address with --server");
        }
    }
}
