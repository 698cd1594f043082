package dev.highlander.app.guard;

import dev.highlander.app.UserError;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.resources.schema.Format;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.guard.internal.inject.InjectOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The containers that {@code inject} adds. */
final class AgentOptions {
    @Option(names = "--image", paramLabel = "IMAGE", description = "Highlander's image, which supplies agent and gate. Default: k8-highlander:VERSION.")
    String image = GuardSettings.DEFAULT_IMAGE;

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

    @Option(names = "--architecture", paramLabel = "ARCH", split = ",", description = "The CPU architectures of Highlander's image; pods stay on such nodes. Default: any.")
    List<String> architectures = new ArrayList<>();

    @Option(names = "--policy-installed", description = "The cluster has the admission policy of deploy/guard, so agents with standbys may use their pod's account to get tokens.")
    boolean policyInstalled;

    InjectOptions.Agent checked() {
        return new InjectOptions.Agent(image,
                new ResourceAmounts(quantity("cpu-request", cpuRequest), quantity("memory-request", memoryRequest),
                        quantity("cpu-limit", cpuLimit), quantity("memory-limit", memoryLimit)),
                architectures, policyInstalled);
    }

    private static Optional<String> quantity(String option, @Nullable String text) {
        if (text != null && !Format.QUANTITY.accepts(text)) {
            throw new UserError(
                    "--agent-" + option + ": found `" + text + "`, expected a quantity such as 100m or 64Mi");
        }
        return Optional.ofNullable(text);
    }
}
