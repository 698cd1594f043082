package dev.highlander.resources.config;

import dev.highlander.resources.document.Problem;
import dev.highlander.resources.internal.config.ConfigFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A valid configuration as {@link ConfigReader} returns it, with its warnings and details of its file.
 *
 * @param file the file it was read from, if there was one
 * @param warnings problems that do not make the configuration invalid
 * @param fileDigest the {@link ConfigReader#digest} of the bytes that were read; empty without a file
 * @param workloadsDigest a digest that is equal for all files that list the same workloads; {@link #NO_WORKLOADS}
 *     without a {@code workloads} section
 * @param truncation the reason why the file looks truncated, if it does
 * @param files the file and those that it includes; its type is no API
 */
public record LoadedConfig(HighlanderConfig config, Optional<Path> file, List<Problem> warnings, String fileDigest,
        String workloadsDigest, Optional<Truncation> truncation, ConfigFiles files) {
    /** The workloads digest of a configuration without a {@code workloads} section. */
    public static final String NO_WORKLOADS = "none";
}
