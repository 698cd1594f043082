package dev.highlander.app.guard;

import dev.highlander.app.cli.UserError;
import dev.highlander.resources.Guard;
import dev.highlander.workloads.injected.manifest.InjectOptions;
import dev.highlander.workloads.injected.manifest.Injector;
import dev.highlander.workloads.injected.manifest.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Adds the guard to existing manifests. */
@Command(name = "inject", mixinStandardHelpOptions = true, description = {
    "Adds the guard and its rights to the Deployments, StatefulSets and CronJobs of a manifest, and prints the result.",
    "Of each, one pod runs its containers, and further replicas become standbys.",
    "A quick failover also needs a standby, or a controller that serves the namespace."}, footer = {
        "", "Examples:",
        "  helm template my-release my-chart | highlander inject --only db --image IMAGE | kubectl apply -f -",
        "  helm upgrade my-release my-chart --post-renderer highlander --post-renderer-args inject --post-renderer-args --only=db",
        "  highlander inject -f app.yaml --only worker --offline --entrypoint worker=/entrypoint.sh",
        "  highlander inject -f rendered.yaml -o patches      for a HelmRelease; -o objects prints the rest", "",
        "Exit code 0, or 2 if something cannot be guarded or a name in --only matches nothing; nothing is printed then."})
public final class InjectCommand extends ManifestCommand implements Callable<Integer> {
    @Mixin
    AgentOptions agent = new AgentOptions();

    @Option(names = "--lease-duration", paramLabel = "DURATION", converter = DurationConverter.class, description = "How soon a standby takes over from a lost node. Default: 15s.")
    Duration leaseDuration = Duration.ofSeconds(15);

    @Option(names = "--outage-tolerance", paramLabel = "DURATION", converter = DurationConverter.class, description = "How long a program may go on while the API server is down; 0s for not at all. Default: as for a workload's guard.")
    @Nullable
    Duration outageTolerance;

    @Option(names = "--standbys", paramLabel = "N", description = "The standbys of each Deployment and StatefulSet. Default: its replicas beyond the first.")
    @Nullable
    Integer standbys;

    @Option(names = "--container", paramLabel = "NAME", description = "The main container. Default: the one named main, kubectl's default container, or the one named after the object.")
    @Nullable
    String container;

    @Option(names = "--entrypoint", paramLabel = "[KEY=]WORD", description = "The entry point of a container without a command, instead of its registry's: once for each word, or a JSON list. KEY is a container, OBJECT/CONTAINER or an image.")
    List<String> entrypoint = new ArrayList<>();

    @Option(names = "--tenant", paramLabel = "NAME", description = "The tenant whose controllers follow the objects. Default: the one that serves their namespace.")
    @Nullable
    String tenant;

    @Option(names = "--keep-replicas", description = "Write the standbys into spec.replicas instead of a second Deployment. Adding the guard, or rolling it back, then runs several unguarded pods.")
    boolean keepReplicas;

    @Option(names = "--no-anti-affinity", description = "Leave out the rule that keeps guarded and unguarded pods apart. Scale to 0 yourself before you add or remove the guard.")
    boolean noAntiAffinity;

    @Option(names = "--pre-pull", description = "Add a DaemonSet that keeps each object's images pulled on the nodes that could take its pod.")
    boolean prePull;

    @Option(names = {"-o",
        "--output"}, paramLabel = "FORM", description = "What to print: the manifest, which is the default; or, for Flux, Kustomize patches for its objects, and the objects that are added. One of ${COMPLETION-CANDIDATES}.")
    Form output = Form.manifest;

    @Mixin
    RegistryOptions registry = new RegistryOptions();

    enum Form {
        manifest, patches, objects
    }

    @Override
    public Integer call() throws IOException {
        check();
        return super.call();
    }

    @Override
    String edit(Manifest manifest, Consumer<String> warnings) {
        check();
        Injector injector = new Injector(
                new InjectOptions(agent.checked(System.getProperties(), warnings), leaseDuration,
                        Optional.ofNullable(outageTolerance),
                        Set.copyOf(only),
                        Optional.ofNullable(container), Optional.ofNullable(standbys), entrypoint,
                        registry.architecture(), Optional.ofNullable(tenant), keepReplicas, !noAntiAffinity, prePull),
                registry.source(System.getenv()), warnings);
        return switch (output) {
            case manifest -> {
                injector.inject(manifest);
                yield manifest.text();
            }
            case patches -> injector.patches(manifest).patches();
            case objects -> injector.patches(manifest).objects();
        };
    }

    private void check() {
        DurationConverter.checkLease(leaseDuration);
        if (standbys != null && (standbys < 0 || standbys > Guard.MOST_STANDBYS)) {
            throw new UserError("--standbys: found `" + standbys + "`, expected 0 to " + Guard.MOST_STANDBYS);
        }
        if (tenant != null && !Injector.isTenant(tenant)) {
            throw new UserError("--tenant: found `" + tenant + "`, expected a valid label value");
        }
    }
}
