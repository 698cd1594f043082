package dev.highlander.server.up;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the API server's storage quota. */
final class StorageQuotaOption {
    static final String NAME = "--storage-quota";

    /** The heap that an empty server needs. */
    private static final long BASE = 64L << 20;
    private static final long SMALLEST = 1L << 20;

    @Option(names = NAME, paramLabel = "SIZE", description = "The maximum total size of objects, such as 500Mi; beyond it, writes that add data are rejected. Default: a third of the heap above 64Mi.")
    @Nullable
    String quota;

    /**
     * The quota in bytes.
     *
     * @throws UserError if the value is invalid
     */
    long bytes() {
        if (quota == null) {
            return Math.max(8 * SMALLEST, (Runtime.getRuntime().maxMemory() - BASE) / 3);
        }
        return parseSize(NAME, quota);
    }

    /** An option's value in bytes. */
    static long parseSize(String option, String value) {
        String expected = option + " " + value + ": expected a size of at least 1Mi, such as 500Mi or 2Gi";
        try {
            long bytes = Quantity.parse(value).value();
            if (bytes < SMALLEST) {
                throw new UserError(expected);
            }
            return bytes;
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new UserError(expected);
        }
    }
}
