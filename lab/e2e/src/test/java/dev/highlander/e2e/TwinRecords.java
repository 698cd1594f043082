package dev.highlander.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The folder that one twin's pods see as {@code /witness}. Its starts are numbered from 1; {@code twins/entrypoint.sh} writes their files. */
record TwinRecords(Path folder) {
    int starts() {
        int count = 0;
        while (!of(count + 1, "pod").isEmpty()) {
            count++;
        }
        return count;
    }

    /** A file of one start; empty until it is written. */
    String of(int start, String file) {
        return read(start + "/" + file);
    }

    /** Environment, descriptors, limits and the like. */
    Map<String, String> given(int start) {
        Map<String, String> given = new TreeMap<>();
        of(start, "given").lines().map(line -> line.split("=", 2)).forEach(pair -> given.put(pair[0].strip(), pair[1]));
        return given;
    }

    /** The names of the hooks that ran in a pod, in their order. */
    List<String> hooksIn(String uid) {
        return read("hooks").lines().filter(line -> line.startsWith(uid)).map(line -> line.split(" ", -1)[1]).toList();
    }

    /** The hooks that ran in pods in which the program never started. */
    List<String> hooksWithoutProgram() {
        List<String> pods = IntStream.rangeClosed(1, starts()).mapToObj(start -> of(start, "pod")).toList();
        return read("hooks").lines().map(line -> line.split(" ", -1)).filter(hook -> !pods.contains(hook[0]))
                .map(hook -> hook[1]).toList();
    }

    boolean has(String file) {
        return Files.exists(folder.resolve(file));
    }

    String read(String file) {
        try {
            return has(file) ? Files.readString(folder.resolve(file), StandardCharsets.ISO_8859_1).strip() : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void write(String file, String text) {
        try {
            Files.writeString(folder.resolve(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void delete(String file) {
        try {
            Files.deleteIfExists(folder.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
