package dev.highlander.resources.config;

import dev.highlander.resources.document.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A configuration that can be used.
 *
 * @param file the file it was read from, if there was one
 * @param warnings what its writer should know; not errors
 * @param fileDigest the {@link ConfigReader#digest} of the bytes that were read; empty without a file
 * @param workloadsDigest the same for all files that list the same workloads; {@link #NO_WORKLOADS} without a {@code workloads} section
 * @param truncation why the file looks cut off, if it does
 */
public record LoadedConfig(HighlanderConfig config, Optional<Path> file, List<Problem> warnings, String fileDigest,
        String workloadsDigest, Optional<Truncation> truncation) {
    /** The workloads digest of a configuration without a {@code workloads} section. */
    public static final String NO_WORKLOADS = "none";

    /** One whose content is not known. */
    public LoadedConfig(HighlanderConfig config, Optional<Path> file, List<Problem> warnings) {
        this(config, file, warnings, "", NO_WORKLOADS, Optional.empty());
    }
}
