package dev.highlander.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The sources of the test classes that also run on the latest release, with that release's names for the classes that have
 * moved since. Empty both lists at the next release.
 */
final class ReleasePrograms {
    private static final String SOURCES = "lab/compatibility/release/src/test/java/dev/highlander/release";
    private static final List<String> PROGRAMS = List.of("WitnessPeer", "Stores", "StoredGuardLease");
    /** Today's name and the release's, below {@code dev.highlander}. */
    private static final Map<String, String> MOVED = Map.of(
            "workloads.base.api.ClientApi", "workloads.guard.ClientApi",
            "workloads.base.api.KubernetesFence", "workloads.KubernetesFence");

    /** By class name. */
    private final Map<String, String> sources = new TreeMap<>();

    ReleasePrograms(Path checkout) throws IOException {
        for (String program : PROGRAMS) {
            String source = Files.readString(checkout.resolve(SOURCES).resolve(program + ".java"));
            for (Map.Entry<String, String> moved : MOVED.entrySet()) {
                source = source.replace("import dev.highlander." + moved.getKey() + ";",
                        "import dev.highlander." + moved.getValue() + ";");
            }
            sources.put(program, source);
        }
    }

    /** Changes with the sources. */
    String digest() {
        return UUID.nameUUIDFromBytes(sources.toString().getBytes(UTF_8)).toString().substring(0, 8);
    }

    /** Returns the files. */
    List<Path> writeTo(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Map.Entry<String, String> source : sources.entrySet()) {
            files.add(Files.writeString(directory.resolve(source.getKey() + ".java"), source.getValue()));
        }
        return files;
    }
}
