package dev.highlander.server.up;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.node.internal.LogRetention;
import dev.highlander.server.node.RuntimeChoice;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options that limit the logs of host programs. */
final class LogRetentionOptions {
    private static final int MAX_DAYS = 36_500;

    @Option(names = "--log-days", paramLabel = "DAYS", description = "How long the output of host programs is kept. Default: 30.")
    long days = LogRetention.DEFAULT.maxAge().toDays();

    @Option(names = "--log-size", paramLabel = "SIZE", description = "The disk space for the output of all host programs, such as 500Mi. Default: 1Gi.")
    String size = Long.toString(LogRetention.DEFAULT.maxBytes());

    /** Throws {@link UserError} if a value is invalid. */
    RuntimeChoice applyTo(RuntimeChoice runtime, boolean separateNodes) {
        if (days < 1 || days > MAX_DAYS) {
            throw new UserError("--log-days " + days + ": expected 1 to " + MAX_DAYS);
        }
        LogRetention retention = new LogRetention(Duration.ofDays(days),
                StorageQuotaOption.parseSize("--log-size", size));
        if (separateNodes && !retention.equals(LogRetention.DEFAULT)) {
            throw new UserError(
                    "the nodes of --nodes have the default limits for logs; leave out --log-days and --log-size");
        }
        return new RuntimeChoice(runtime.kind(), runtime.podRange(), retention);
    }
}
