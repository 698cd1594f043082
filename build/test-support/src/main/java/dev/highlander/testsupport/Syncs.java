package dev.highlander.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/** Observes {@code FileChannel.force} with the flight recorder, because only a power cut would show a missing sync. */
public final class Syncs {
    private Syncs() {}

    /** Code that writes files. */
    public interface Action {
        void run() throws IOException;
    }

    /** Returns the files and directories that any thread has synced during the action. A write with {@code SYNC} is not among them. */
    public static List<Path> during(Action action) throws IOException {
        Path dump = Files.createTempFile("syncs", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            action.run();
            recording.stop();
            recording.dump(dump);
            return RecordingFile.readAllEvents(dump).stream().map(event -> Path.of(event.getString("path"))).toList();
        } finally {
            Files.delete(dump);
        }
    }
}
