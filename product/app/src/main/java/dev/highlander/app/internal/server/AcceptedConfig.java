package dev.highlander.app.internal.server;

import dev.highlander.app.ConfigOptions;
import dev.highlander.app.UserError;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.LoadedConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The copy of the last accepted config file in a data directory. */
public final class AcceptedConfig {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptedConfig.class);

    private final Path copy;

    public AcceptedConfig(Path dataDirectory) {
        this.copy = dataDirectory.resolve("accepted-config.yaml");
    }

    public Path path() {
        return copy;
    }

    /**
     * Loads a file, or the copy if the file is invalid, missing or cut off. The result names the file in both cases, so that the controller reports
     * its problems and reloads a correction.
     *
     * @throws UserError with the file's problems, if there is no usable copy either
     */
    public LoadedConfig loadOrFallBack(Path file, ConfigOptions options, Map<String, String> flags) {
        try {
            LoadedConfig loaded = options.load(file, flags);
            if (loaded.truncation().isPresent()) {
                loadCopy(options, flags).ifPresent(accepted -> WorkloadChanges.checked(accepted, loaded));
            }
            return loaded;
        } catch (UserError rejection) {
            LoadedConfig accepted = loadCopy(options, flags).orElseThrow(() -> rejection);
            return new LoadedConfig(accepted.config(), Optional.of(file), accepted.warnings(),
                    accepted.fileDigest(), accepted.workloadsDigest(), accepted.truncation());
        }
    }

    private Optional<LoadedConfig> loadCopy(ConfigOptions options, Map<String, String> flags) {
        if (!Files.exists(copy)) {
            return Optional.empty();
        }
        // After a full disk the copy can be out of date, so it removes no workload.
        Map<String, String> withoutPruning = new HashMap<>(flags);
        withoutPruning.put("--prune", "false");
        try {
            return Optional.of(options.load(copy, withoutPruning));
        } catch (UserError e) {
            LOG.warn("the last accepted config file cannot be used error=\"{}\"", e.getMessage());
            return Optional.empty();
        }
    }

    /** Copies the file of an accepted configuration, unless it has changed since. A failure is logged, and leaves the previous copy. */
    public void save(LoadedConfig accepted) {
        Path file = accepted.file().orElse(null);
        if (file == null || !Files.isRegularFile(file) || ConfigReader.digest(copy).equals(accepted.fileDigest())) {
            return;
        }
        try {
            // Only its owner can read a temporary file.
            Path next = Files.createTempFile(copy.toAbsolutePath().getParent(), ".accepted-", ".tmp");
            try {
                Files.write(next, Files.readAllBytes(file), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
                if (ConfigReader.digest(next).equals(accepted.fileDigest())) {
                    Files.move(next, copy, StandardCopyOption.ATOMIC_MOVE);
                }
            } finally {
                Files.deleteIfExists(next);
            }
        } catch (IOException e) {
            LOG.warn("cannot copy the accepted config file; the next reload tries again copy=\"{}\" error=\"{}\"", copy,
                    e.toString());
        }
    }
}
