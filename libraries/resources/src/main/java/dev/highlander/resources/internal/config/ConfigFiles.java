package dev.highlander.resources.internal.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The files from which a configuration was read.
 *
 * @param all the config file, and then the included ones by name
 * @param include the value of the key {@code include}
 * @param includedTexts the content of the included files
 */
public record ConfigFiles(List<WorkloadFile> all, Optional<Path> include, Map<Path, String> includedTexts) {
    public static final ConfigFiles NONE = new ConfigFiles(List.of(), Optional.empty(), Map.of());

    /** Leaves out the texts, which can hold secrets. */
    @Override
    public String toString() {
        return all.toString();
    }
}
