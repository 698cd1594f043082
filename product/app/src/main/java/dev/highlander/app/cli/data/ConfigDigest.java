package dev.highlander.app.cli.data;

import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.internal.config.Digests;
import dev.highlander.resources.internal.config.IncludeFolder;
import dev.highlander.resources.internal.config.IncludeSource;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Tells when a config file or one that it includes has changed. It parses the file only after a change. Not thread-safe. */
public final class ConfigDigest {
    private String parsed = "";
    private Optional<Path> folder = Optional.empty();

    /** What {@link #read} returned while these files were on the disk. */
    public static String of(LoadedConfig loaded) {
        return loaded.fileDigest() + ofIncluded(loaded.files().includedTexts());
    }

    /** The digest of the files as they are now. It also changes when a missing folder or a permission is corrected. */
    public String read(Path file) {
        String digest = ConfigReader.digest(file);
        if (digest.isEmpty()) {
            return digest;
        }
        if (!digest.equals(parsed)) {
            Problems reportedByLoad = new Problems();
            String text = ConfigReader.text(file, reportedByLoad).orElse("");
            folder = YamlDocument.read(file.toString(), text, reportedByLoad)
                    .flatMap(top -> IncludeSource.folderOf(top, reportedByLoad));
            parsed = ConfigReader.digest(file).equals(digest) ? digest : "";
        }
        if (folder.isEmpty()) {
            return digest;
        }
        Problems problems = new Problems();
        Map<Path, String> texts = new IncludeFolder(file).read(folder.get(), Location.of(file.toString()), problems);
        return digest + ofIncluded(texts) + (problems.hasErrors() ? Digests.of(problems.list().toString()) : "");
    }

    static String ofIncluded(Map<Path, String> texts) {
        StringBuilder digests = new StringBuilder();
        new TreeMap<>(texts).forEach((file, text) -> digests.append(Digests.of(file.getFileName() + "/" + text)));
        return digests.toString();
    }
}
