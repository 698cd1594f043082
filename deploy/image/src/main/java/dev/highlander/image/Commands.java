package dev.highlander.image;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs external programs. */
final class Commands {
    private Commands() {}

    /**
     * Runs a command and waits for it.
     *
     * @return its output
     * @throws IOException if the program is missing or fails; the message includes its output
     */
    static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = process.waitFor();
        if (code != 0) {
            throw new IOException("`" + String.join(" ", command) + "` failed with exit code " + code + ": "
                    + printed.strip());
        }
        return printed;
    }
}
