package dev.highlander.app.cli.data;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.internal.config.Digests;
import dev.highlander.resources.internal.config.IncludeSource;
import dev.highlander.resources.internal.config.WorkloadFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of the last accepted config file in a data directory. Its included files are in one further file, which is written first and is named
 * after the copy's digest. So a crash never leaves a mix of two sets.
 */
public final class AcceptedConfig {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptedConfig.class);

    private static final String INCLUDES = "accepted-includes-";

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
                    accepted.fileDigest(), accepted.workloadsDigest(), accepted.truncation(), accepted.files());
        }
    }

    /** Whether a configuration was loaded from the copy. */
    public static boolean isFallback(LoadedConfig loaded) {
        List<WorkloadFile> files = loaded.files().all();
        return loaded.file().isPresent() && !files.isEmpty()
                && !files.getFirst().source().equals(loaded.file().get().toString());
    }

    /** Whether a file and those that it includes are as they were accepted. */
    public boolean matches(Path file) {
        String digest = ConfigReader.digest(copy);
        Problems problems = new Problems();
        Map<Path, String> included = Files.exists(includes(digest))
                ? readIncludes(Path.of(""), Location.of(copy.toString()), problems)
                : Map.of();
        return !problems.hasErrors()
                && new ConfigDigest().read(file).equals(digest + ConfigDigest.ofIncluded(included));
    }

    private Optional<LoadedConfig> loadCopy(ConfigOptions options, Map<String, String> flags) {
        if (!Files.exists(copy)) {
            return Optional.empty();
        }
        // After a full disk the copy can be out of date, so it removes no workload.
        Map<String, String> withoutPruning = new HashMap<>(flags);
        withoutPruning.put("--prune", "false");
        try {
            return Optional.of(options.load(copy, withoutPruning, this::readIncludes));
        } catch (UserError e) {
            LOG.warn("the last accepted config file cannot be used error=\"{}\"", e.getMessage());
            return Optional.empty();
        }
    }

    private Map<Path, String> readIncludes(Path folder, Location at, Problems problems) {
        Map<Path, String> texts = new HashMap<>();
        try {
            new ObjectMapper().readTree(includes(ConfigReader.digest(copy)).toFile()).properties()
                    .forEach(file -> texts.put(folder.resolve(file.getKey()), file.getValue().asText()));
        } catch (IOException e) {
            // The parser's message could quote a secret.
            problems.add(Problem.missing(at, IncludeSource.KEY,
                    "the copy of these files cannot be read: " + e.getClass().getSimpleName()));
        }
        return texts;
    }

    private Path includes(String digest) {
        return copy.resolveSibling(INCLUDES + digest + ".json");
    }

    /** Copies the files of an accepted configuration, unless it has changed since. A failure is logged, and leaves the previous copy. */
    public void save(LoadedConfig accepted) {
        Path file = accepted.file().orElse(null);
        if (file == null || !Files.isRegularFile(file)) {
            return;
        }
        try {
            byte[] content = Files.readAllBytes(file);
            if (!Digests.of(content).equals(accepted.fileDigest())) {
                return;
            }
            Path includes = includes(accepted.fileDigest());
            if (accepted.files().include().isPresent()) {
                Map<String, String> texts = new TreeMap<>();
                accepted.files().includedTexts()
                        .forEach((path, text) -> texts.put(String.valueOf(path.getFileName()), text));
                PrivateFiles.replace(includes, new ObjectMapper().writeValueAsBytes(texts));
            }
            PrivateFiles.replace(copy, content);
            try (DirectoryStream<Path> all = Files.newDirectoryStream(copy.toAbsolutePath().getParent(),
                    INCLUDES + "*")) {
                for (Path other : all) {
                    if (!other.equals(includes.toAbsolutePath())) {
                        Files.delete(other);
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot copy the accepted config file; the next reload tries again copy=\"{}\" error=\"{}\"", copy,
                    e.toString());
        }
    }
}
