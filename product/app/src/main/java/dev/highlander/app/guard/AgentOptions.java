package dev.highlander.app.guard;

import dev.highlander.app.cli.UserError;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.resources.schema.Format;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.injected.manifest.InjectOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options for the containers that {@code inject} adds. */
final class AgentOptions {
    @Option(names = "--image", paramLabel = "IMAGE", description = "Highlander's image, which supplies agent and gate. Default: the release's; in a build from the sources, k8-highlander:VERSION.")
    String image = WorkloadSettings.DEFAULT_GUARD_IMAGE;

    @Option(names = "--agent-cpu-request", paramLabel = "QUANTITY", description = "The agent's CPU request.")
    @Nullable
    String cpuRequest;

    @Option(names = "--agent-memory-request", paramLabel = "QUANTITY", description = "The agent's memory request.")
    @Nullable
    String memoryRequest;

    @Option(names = "--agent-cpu-limit", paramLabel = "QUANTITY", description = "The agent's CPU limit.")
    @Nullable
    String cpuLimit;

    @Option(names = "--agent-memory-limit", paramLabel = "QUANTITY", description = "The agent's memory limit.")
    @Nullable
    String memoryLimit;

    @Option(names = "--architecture", paramLabel = "ARCH", split = ",", description = "The CPU architectures of Highlander's image; pods stay on such nodes. Default: those of the release's image; for another, any.")
    List<String> architectures = new ArrayList<>();

    @Option(names = "--policy-installed", description = "The cluster has the admission policy of deploy/guard, so agents with standbys may use their pod's account to get tokens.")
    boolean policyInstalled;

    @Spec
    CommandSpec spec;

    /** A release's launcher names its image and that image's architectures in the system properties. */
    InjectOptions.Agent checked(Properties system, Consumer<String> warnings) {
        String released = system.getProperty("highlander.release.image", "").strip();
        boolean given = !spec.findOption("--image").originalStringValues().isEmpty();
        if (!given && released.isEmpty()) {
            warnings.accept("this build is no release, so the pods use " + WorkloadSettings.DEFAULT_GUARD_IMAGE
                    + ", which no registry has; unless your nodes have it, push the image of `highlander image` and pass --image IMAGE");
        }
        String chosen = given || released.isEmpty() ? image : released;
        List<String> supported = architectures.isEmpty() && chosen.equals(released)
                ? Stream.of(system.getProperty("highlander.release.architectures", "").split(",")).map(String::strip)
                        .filter(name -> !name.isEmpty()).toList()
                : architectures;
        return new InjectOptions.Agent(chosen,
                new ResourceAmounts(quantity("cpu-request", cpuRequest), quantity("memory-request", memoryRequest),
                        quantity("cpu-limit", cpuLimit), quantity("memory-limit", memoryLimit)),
                supported, policyInstalled);
    }

    private static Optional<String> quantity(String option, @Nullable String text) {
        if (text != null && !Format.QUANTITY.accepts(text)) {
            throw new UserError(
                    "--agent-" + option + ": found `" + text + "`, expected a quantity such as 100m or 64Mi");
        }
        return Optional.ofNullable(text);
    }
}
