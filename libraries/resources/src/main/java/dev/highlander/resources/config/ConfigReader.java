package dev.highlander.resources.config;

import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads a controller's configuration from its sources. */
public final class ConfigReader {
    private static final long LARGEST_FILE = 4L << 20;

    private ConfigReader() {}

    /**
     * Reads the file, the environment and the flags.
     *
     * @throws InvalidConfigException with every problem, if there is one
     */
    public static LoadedConfig load(ConfigSources sources) throws InvalidConfigException {
        Problems problems = new Problems();
        Optional<Path> file = sources.locate();
        Optional<byte[]> content = file.flatMap(path -> content(path, problems));
        return assemble(file.map(Path::toString), content, file, sources, problems);
    }

    /**
     * Like {@link #load}, with the file's text already read.
     *
     * @param name the file's name, for messages
     * @throws InvalidConfigException with all problems, if there are any
     */
    public static LoadedConfig read(String name, String text, ConfigSources sources) throws InvalidConfigException {
        return assemble(Optional.of(name), Optional.of(text.getBytes(StandardCharsets.UTF_8)), Optional.empty(),
                sources, new Problems());
    }

    /** Returns a digest of a file's content, or empty unless it is a readable regular file. */
    public static String digest(Path file) {
        return Files.isRegularFile(file) ? content(file, new Problems()).map(Digests::of).orElse("") : "";
    }

    /**
     * Returns the text of a file.
     *
     * @return empty if it cannot be read, with a problem that says why
     */
    public static Optional<String> text(Path file, Problems problems) {
        return content(file, problems).map(YamlDocument::text);
    }

    private static LoadedConfig assemble(Optional<String> name, Optional<byte[]> bytes, Optional<Path> file,
            ConfigSources sources, Problems problems) throws InvalidConfigException {
        Optional<Value> document = bytes
                .flatMap(read -> YamlDocument.read(name.orElseThrow(), YamlDocument.text(read), problems));
        FileContent content = FileContent.of(document, problems);
        Optional<Truncation> truncation = name.flatMap(source -> Truncation.in(source, document));
        Optional<HighlanderConfig> config = new ConfigAssembly(content, sources, problems)
                .assemble(name.isPresent() && truncation.isEmpty());
        if (config.isEmpty() || problems.hasErrors()) {
            throw new InvalidConfigException(problems.list());
        }
        name.ifPresent(source -> NotificationSection.checkNames(config.get(), Location.of(source), problems));
        // A file of settings only is usual where all workloads are custom resources.
        truncation.map(Truncation::problem).filter(sign -> !sign.path().isEmpty()).ifPresent(sign -> problems.add(
                Problem.warning(sign.at(), sign.path(), sign.expected() + ". Until then no workload is removed")));
        return new LoadedConfig(config.get(), file, problems.list(), bytes.map(Digests::of).orElse(""),
                content.workloads().map(Digests::ofWorkloads).orElse(LoadedConfig.NO_WORKLOADS), truncation);
    }

    private static Optional<byte[]> content(Path file, Problems problems) {
        Location at = Location.of(file.toString());
        try {
            if (Files.isDirectory(file)) {
                problems.add(Problem.missing(at, "", "this is a directory; name the file in it"));
            } else if (Files.size(file) > LARGEST_FILE) {
                problems.add(Problem.missing(at, "",
                        "this file is larger than " + (LARGEST_FILE >> 20) + " MiB; is it the right one?"));
            } else {
                return Optional.of(Files.readAllBytes(file));
            }
        } catch (NoSuchFileException e) {
            problems.add(Problem.missing(at, "", "there is no such file; check the path given by --config"));
        } catch (AccessDeniedException e) {
            problems.add(Problem.missing(at, "", "this file may not be read; check its permissions"));
        } catch (IOException e) {
            problems.add(Problem.missing(at, "", "this file cannot be read: " + e.getMessage()));
        }
        return Optional.empty();
    }
}
