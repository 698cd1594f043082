package dev.highlander.app.importer;

import dev.highlander.app.cli.UserError;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the files of an {@code [include]} section. As in supervisord, an included file cannot include others. */
final class SupervisordIncludes {
    private static final int MAX_PATHS = 100_000;
    private static final int MAX_CHARACTERS = 1 << 20;

    private final Function<Path, String> reader;
    private final ImportedJobs jobs;
    private int characters;
    /** How many paths all patterns together have looked at. */
    private int paths;

    SupervisordIncludes(Function<Path, String> reader, ImportedJobs jobs) {
        this.reader = reader;
        this.jobs = jobs;
    }

    void addTo(IniFile ini) {
        IniFile.Setting files = filesOf(ini);
        if (files != null) {
            for (String pattern : files.value().split("\\s+", -1)) {
                try {
                    include(pattern, files, ini);
                } catch (NotImportable e) {
                    jobs.leaveOut(files.at(), e);
                }
            }
        }
        IniFile.Setting nested = filesOf(ini);
        if (nested != null && !nested.equals(files)) {
            jobs.warn(nested.at(), "[include] is ignored in an included file, as by supervisord");
        }
    }

    private static IniFile.@Nullable Setting filesOf(IniFile ini) {
        IniFile.Section include = ini.section("include");
        return include == null ? null : include.settings().get("files");
    }

    private void include(String written, IniFile.Setting files, IniFile ini) throws NotImportable {
        Path here = files.here();
        String pattern = SupervisordText.expand("files", written,
                name -> name.equals("here") && here != null ? here.toString() : null);
        if (here == null && !pattern.startsWith("/")) {
            throw new NotImportable(
                    "[include] has the relative path " + pattern + "; name the file instead of using standard input");
        }
        List<Path> found;
        try {
            found = glob(here == null ? Path.of("/") : here, pattern);
        } catch (IOException | IllegalArgumentException e) {
            throw new NotImportable(
                    "the files " + pattern + " of [include] cannot be listed (" + e.getClass().getSimpleName() + ")");
        }
        if (found.isEmpty()) {
            jobs.warn(files.at(), "no file matches " + pattern);
        }
        for (Path file : found) {
            String text = reader.apply(file);
            characters += text.length() + 1;
            if (characters > MAX_CHARACTERS) {
                throw new UserError("the included files are larger than 1 MiB together; import them one by one");
            }
            ini.read(file.toString(), text, file.normalize().getParent());
        }
    }

    /** The regular files that match, sorted. As in Python, a wildcard matches no leading dot, and braces are no wildcard. */
    private List<Path> glob(Path base, String pattern) throws IOException {
        List<Path> found = List.of(pattern.startsWith("/") ? Path.of("/") : base);
        for (String part : pattern.split("/", -1)) {
            List<Path> next = new ArrayList<>();
            for (Path path : found) {
                countPath();
                if (part.chars().noneMatch(c -> c == '*' || c == '?' || c == '[')) {
                    next.add(path.resolve(part));
                } else if (Files.isDirectory(path)) {
                    try (DirectoryStream<Path> entries = Files.newDirectoryStream(path,
                            part.replaceAll("[{}\\\\]", "\\\\$0"))) {
                        for (Path entry : entries) {
                            countPath();
                            if (part.startsWith(".") || !String.valueOf(entry.getFileName()).startsWith(".")) {
                                next.add(entry);
                            }
                        }
                    }
                }
            }
            found = next;
        }
        return found.stream().filter(Files::isRegularFile).sorted().toList();
    }

    private void countPath() {
        if (++paths > MAX_PATHS) {
            throw new UserError("the patterns of [include] cover more than " + MAX_PATHS
                    + " paths together; import the files one by one");
        }
    }
}
