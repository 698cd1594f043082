package dev.highlander.resources.config;

import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.internal.config.ConfigFiles;
import dev.highlander.resources.internal.config.Digests;
import dev.highlander.resources.internal.config.IncludeFolder;
import dev.highlander.resources.internal.config.IncludeSource;
import dev.highlander.resources.internal.config.WriteAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
        return load(sources, new IncludeFolder(sources.locate().orElse(ConfigSources.DEFAULT_FILE)));
    }

    /**
     * Like {@link #load(ConfigSources)}, with another source of included files. That parameter's type is no API.
     *
     * @throws InvalidConfigException with every problem, if there is one
     */
    public static LoadedConfig load(ConfigSources sources, IncludeSource includes) throws InvalidConfigException {
        Problems problems = new Problems();
        Optional<Path> file = sources.locate();
        Optional<byte[]> content = file.flatMap(path -> content(path, problems));
        return assemble(file.map(Path::toString), content, file, sources, includes, problems);
    }

    /**
     * Like {@link #load}, with the file's text already read.
     *
     * @param name the file's name, for messages
     * @throws InvalidConfigException with all problems, if there are any
     */
    public static LoadedConfig read(String name, String text, ConfigSources sources) throws InvalidConfigException {
        return assemble(Optional.of(name), Optional.of(text.getBytes(StandardCharsets.UTF_8)), Optional.empty(),
                sources, (folder, at, problems) -> new IncludeFolder(Path.of(name)).read(folder, at, problems),
                new Problems());
    }

    /** Returns the problems that a file has by itself, if it is to be included. */
    public static List<Problem> checkIncluded(Path file) {
        Problems problems = new Problems();
        text(file, problems).ifPresent(text -> new WorkloadSections(problems).addIncluded(Map.of(file, text)));
        try {
            boolean ignored = WriteAccess.check(file, problems);
        } catch (IOException e) {
            problems.add(Problem.missing(Location.of(file.toString()), "", "its permissions cannot be read: " + e));
        }
        return problems.list();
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
            ConfigSources sources, IncludeSource includes, Problems problems) throws InvalidConfigException {
        String text = bytes.map(YamlDocument::text).orElse("");
        Optional<Value> document = name.flatMap(source -> YamlDocument.read(source, text, problems));
        FileContent content = FileContent.of(document, problems);
        Optional<Truncation> truncation = name.flatMap(source -> Truncation.in(source, document));
        Optional<Path> folder = document.flatMap(top -> IncludeSource.folderOf(top, problems));
        Map<Path, String> included = folder.isEmpty()
                ? Map.of()
                : includes.read(folder.get(), document.orElseThrow().member(IncludeSource.KEY).orElseThrow().at(),
                        problems);
        WorkloadSections sections = new WorkloadSections(problems);
        name.ifPresent(source -> sections.addMain(source, text, content.workloads()));
        sections.addIncluded(included);

        // A file that includes others needs no `workloads` of its own.
        boolean complete = name.isPresent()
                && (truncation.isEmpty() || (folder.isPresent() && truncation.get().problem().path().isEmpty()));
        Optional<HighlanderConfig> config = new ConfigAssembly(content, sources, problems).assemble(sections, complete);
        if (config.isEmpty() || problems.hasErrors()) {
            throw new InvalidConfigException(problems.list());
        }
        name.ifPresent(source -> NotificationSection.checkNames(config.get(), Location.of(source), problems));
        // A file of settings only is usual where all workloads are custom resources.
        truncation.map(Truncation::problem).filter(sign -> !sign.path().isEmpty()).ifPresent(sign -> problems.add(
                Problem.warning(sign.at(), sign.path(), sign.expected()
                        + ". Until then no workload is removed, and a reload that would remove one is rejected")));
        return new LoadedConfig(config.get(), file, problems.list(), bytes.map(Digests::of).orElse(""),
                content.workloads().isPresent() || folder.isPresent() ? sections.digest() : LoadedConfig.NO_WORKLOADS,
                truncation, new ConfigFiles(sections.files(), folder, included));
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
