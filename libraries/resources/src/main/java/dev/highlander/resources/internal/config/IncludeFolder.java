package dev.highlander.resources.internal.config;

import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.YamlDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads included files from the disk. A relative folder lies beside {@code configFile}. */
public record IncludeFolder(Path configFile) implements IncludeSource {
    private static final int MAX_BYTES = 4 << 20;

    /** Whether a file of this name is included. Editors' and package managers' copies are not. */
    public static boolean includes(String name) {
        return !name.startsWith(".") && (name.endsWith(".yaml") || name.endsWith(".yml"));
    }

    @Override
    public Map<Path, String> read(Path written, Location at, Problems problems) {
        Path folder = configFile.resolveSibling(written);
        Map<Path, String> texts = new TreeMap<>();
        long bytes = 0;
        for (Path file : list(folder, at, problems)) {
            Location location = Location.of(file.toString());
            try {
                if (!Files.isRegularFile(file)) {
                    problems.add(Problem.missing(location, "",
                            "expected a regular file, or a link to one; remove or rename it"));
                } else if (WriteAccess.check(file, problems)) {
                    bytes += Files.size(file);
                    if (bytes > MAX_BYTES) {
                        problems.add(Problem.missing(location, "", "with this file, the included ones are larger than "
                                + (MAX_BYTES >> 20) + " MiB; is it the right one?"));
                        break;
                    }
                    texts.put(file, YamlDocument.text(Files.readAllBytes(file)));
                }
            } catch (IOException e) {
                problems.add(Problem.missing(location, "", unreadable(e)));
            }
        }
        return texts;
    }

    private static List<Path> list(Path folder, Location at, Problems problems) {
        try (Stream<Path> files = Files.list(folder)) {
            if (WriteAccess.check(folder, problems)) {
                return files.filter(file -> includes(String.valueOf(file.getFileName()))).sorted().toList();
            }
        } catch (NoSuchFileException | NotDirectoryException e) {
            problems.add(Problem.missing(at, KEY, "there is no folder " + folder + "; create it, or correct the path"));
        } catch (IOException | UncheckedIOException e) {
            problems.add(Problem.missing(at, KEY, folder + " " + unreadable(e)));
        }
        return List.of();
    }

    private static String unreadable(Exception cause) {
        return cause instanceof AccessDeniedException
                ? "may not be read; check its permissions"
                : "cannot be read: " + cause;
    }
}
