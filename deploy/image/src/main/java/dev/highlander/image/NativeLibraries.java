package dev.highlander.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the shared libraries that programs need, mostly the C library, by asking the dynamic linker.
 *
 * <p>They keep their paths in the image, so that the linker finds them there.
 */
final class NativeLibraries {
    /** {@code libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x…)}, or the linker itself, which has no arrow. */
    private static final Pattern FOUND = Pattern.compile("(?m)^\\s+(?:\\S+ => )?(/\\S+) \\(0x[0-9a-f]+\\)$");
    /** The C library loads these for name lookups at run time, so {@code ldd} does not list them. */
    private static final List<String> OPENED_LATER = List.of("libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2");

    private NativeLibraries() {}

    /**
     * Finds the shared libraries that some files depend on.
     *
     * @param programs programs and libraries
     * @param own a folder whose libraries are left out
     * @return each library's file, by the path at which the linker looks for it
     */
    static SortedMap<Path, Path> of(Platform platform, List<Path> programs, Path own)
            throws IOException, InterruptedException {
        SortedMap<Path, Path> found = new TreeMap<>();
        for (Path program : programs) {
            for (Path library : read(platform.ldd(program))) {
                if (!library.normalize().startsWith(own)) {
                    found.put(library, platform.file(library).toRealPath());
                }
            }
        }
        for (Path libc : found.keySet().stream().filter(file -> file.endsWith("libc.so.6")).toList()) {
            for (String name : OPENED_LATER) {
                Path library = libc.resolveSibling(name);
                if (Files.exists(platform.file(library))) {
                    found.put(library, platform.file(library).toRealPath());
                }
            }
        }
        return found;
    }

    /** Parses the output of {@code ldd}. */
    static List<Path> read(String lddOutput) {
        List<Path> libraries = new ArrayList<>();
        Matcher each = FOUND.matcher(lddOutput);
        while (each.find()) {
            libraries.add(Path.of(each.group(1)));
        }
        return libraries;
    }
}
