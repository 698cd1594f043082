package dev.highlander.app.guard;

import dev.highlander.workloads.injected.manifest.Manifest;
import dev.highlander.workloads.injected.manifest.Uninjector;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** Removes the guard from manifests. */
@Command(name = "uninject", mixinStandardHelpOptions = true, description = {
    "Prints a manifest that takes the guard off safely: with one replica, and stopping the guarded pods first.",
    "Reads what `inject` printed, or what it was given."}, footer = {"", "Examples:",
        "  highlander uninject -f guarded.yaml | kubectl apply -f -",
        "  helm upgrade my-release my-chart --post-renderer highlander --post-renderer-args uninject --force-conflicts",
        "", "Exit code 0, or 2 if the manifest cannot be used; nothing is printed then."})
public final class UninjectCommand extends ManifestCommand {
    @Override
    String edit(Manifest manifest, Consumer<String> warnings) {
        Uninjector.uninject(manifest, Set.copyOf(only), warnings);
        return manifest.text();
    }
}
