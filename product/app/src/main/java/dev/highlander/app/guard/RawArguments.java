package dev.highlander.app.guard;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Recovers the bytes of arguments, which the JVM loses if its locale does not decode them, as in a crontab. */
final class RawArguments {
    private RawArguments() {}

    /**
     * The bytes of some of this process's arguments.
     *
     * @param words a subsequence of {@code all}
     * @param all the arguments of {@code main}
     */
    static List<byte[]> of(List<String> words, List<String> all) throws IOException {
        if (words.stream().allMatch(StandardCharsets.US_ASCII.newEncoder()::canEncode)) {
            return words.stream().map(word -> word.getBytes(StandardCharsets.US_ASCII)).toList();
        }
        String line = Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1);
        String[] raw = line.substring(0, line.length() - 1).split("\0", -1);
        List<byte[]> found = new ArrayList<>();
        for (int fromEnd = 1; fromEnd <= Math.min(all.size(), raw.length) && found.size() < words.size(); fromEnd++) {
            if (all.get(all.size() - fromEnd).equals(words.get(words.size() - 1 - found.size()))) {
                found.add(raw[raw.length - fromEnd].getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        if (found.size() < words.size()) {
            throw new IOException("COMMAND is not on this process's command line");
        }
        return found.reversed();
    }
}
