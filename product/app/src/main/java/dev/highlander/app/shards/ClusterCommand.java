package dev.highlander.app.shards;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.shards.Division;
import dev.highlander.resources.document.NearestName;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base of shard commands, which call the API server with the user's own rights. */
abstract class ClusterCommand implements Callable<Integer> {
    private static final int FORBIDDEN = 403;
    private static final int UNAUTHORIZED = 401;
    private static final int NOT_FOUND = 404;

    @Mixin
    ClusterTarget target = new ClusterTarget();

    @Spec
    CommandSpec spec;

    @Override
    public final Integer call() throws IOException {
        try (KubernetesClient client = target.connect(System.getenv())) {
            int code = ask(client);
            out().flush();
            return code;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // interrupted, for example by Ctrl-C
            return ExitCode.OK;
        } catch (KubernetesClientException e) {
            err().println("highlander: " + said(e));
            return ExitCode.SOFTWARE;
        }
    }

    /** Sends the requests, prints the result, and returns the exit code. */
    abstract int ask(KubernetesClient client) throws IOException, InterruptedException;

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Prints a progress line to standard error. */
    final void printProgress(String line) {
        err().println(line);
        err().flush();
    }

    private static String said(KubernetesClientException failure) {
        String message = failure.getStatus() == null ? null : failure.getStatus().getMessage();
        return message == null ? String.valueOf(failure.getMessage()) : message;
    }

    /** All configs with their shards, in the order of their names. */
    static List<Division> divisions(KubernetesClient client, String namespace) {
        return divisions(client.resources(ShardConfig.class).inNamespace(namespace).list().getItems(),
                client.resources(ShardInstance.class).inNamespace(namespace).list().getItems());
    }

    /** The same for all namespaces. */
    static List<Division> divisions(KubernetesClient client) {
        return divisions(client.resources(ShardConfig.class).inAnyNamespace().list().getItems(),
                client.resources(ShardInstance.class).inAnyNamespace().list().getItems());
    }

    private static List<Division> divisions(List<ShardConfig> configs, List<ShardInstance> shards) {
        return configs.stream().map(config -> new Division(config, shards))
                .sorted(Comparator.comparing(Division::fullName)).toList();
    }

    /** Runs a request, and turns the errors that the user can fix into a {@code UserError}. */
    final <T> T read(Callable<T> reading) {
        try {
            return reading.call();
        } catch (KubernetesClientException e) {
            throw switch (e.getCode()) {
                case NOT_FOUND -> new UserError(
                        "the ShardConfig CRD is not installed in this cluster; run kubectl apply -f deploy/crds, or choose another cluster with --kubeconfig");
                case FORBIDDEN, UNAUTHORIZED -> new UserError(said(e));
                default -> e;
            };
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("unexpected error while reading the cluster", e);
        }
    }

    /** The config with this name, or the only config if no name is given. */
    static Division choose(List<Division> divisions, String name, String namespace) {
        if (name.isEmpty() && divisions.size() == 1) {
            return divisions.getFirst();
        }
        List<String> names = divisions.stream().map(Division::name).toList();
        return divisions.stream().filter(division -> division.name().equals(name)).findFirst()
                .orElseThrow(() -> new UserError(names.isEmpty()
                        ? "there is no ShardConfig in namespace " + namespace + "; see highlander shards get -A"
                        : name.isEmpty()
                                ? "there are several ShardConfigs: " + String.join(", ", names)
                                        + "; name one"
                                : "there is no ShardConfig " + namespace + "/" + name + NearestName.of(name, names)
                                        .map(meant -> "; did you mean " + meant + "?")
                                        .orElse("; there are " + String.join(", ", names))));
    }
}
