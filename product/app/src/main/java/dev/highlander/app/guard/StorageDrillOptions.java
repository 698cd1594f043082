package dev.highlander.app.guard;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.guard.drill.storage.StorageDrill;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code drill --storage-class}. */
final class StorageDrillOptions {
    /** Azure forces a detach only after ten minutes. */
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(15);

    @Option(names = "--storage-class", paramLabel = "NAME", description = "Instead of a workload, test on a scratch claim whether this class fences a node that you cut off.")
    @Nullable
    String storageClass;

    @Option(names = "--node", paramLabel = "NAME", description = "With --storage-class: the node that you will cut off; it may be drained. Default: the scheduler's choice.")
    @Nullable
    String node;

    @Option(names = "--size", paramLabel = "QUANTITY", description = "With --storage-class: the size of the claim. Default: 1Gi.")
    String size = "1Gi";

    @Option(names = "--image", paramLabel = "IMAGE", description = "With --storage-class: an image of BusyBox 1.35 or later. Default: busybox:1.36.")
    String image = "busybox:1.36";

    StorageDrill.Options resolve(String namespace, @Nullable Duration timeout) {
        if (!size.matches("[1-9][0-9]{0,8}[MGT]i?")) {
            throw new UserError("--size: found '" + size + "', expected a size such as 500Mi or 10Gi");
        }
        if (!image.matches("\\S+")) {
            throw new UserError("--image: found '" + image + "', expected an image such as busybox:1.36");
        }
        return new StorageDrill.Options(Objects.requireNonNull(storageClass), namespace, Optional.ofNullable(node),
                size,
                image, Objects.requireNonNullElse(timeout, STEP_TIMEOUT));
    }
}
