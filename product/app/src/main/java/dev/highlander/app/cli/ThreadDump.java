package dev.highlander.app.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes what the threads of this process are doing. */
final class ThreadDump {
    private static final int SUMMARY_FRAMES = 4;

    private ThreadDump() {}

    /** Highlander's innermost methods on a stack, such as {@code FileFence.open, from Running.start}. */
    static String summary(StackTraceElement[] stack) {
        return Stream.of(stack)
                .filter(frame -> frame.getClassName().startsWith("dev.highlander.")
                        && !frame.getClassName().contains("$$Lambda") && !frame.getMethodName().startsWith("lambda$"))
                .map(frame -> frame.getClassName().replaceFirst(".*\\.", "") + "." + frame.getMethodName()).distinct()
                .limit(SUMMARY_FRAMES).collect(Collectors.joining(", from "));
    }

    /** The JDK dumps virtual threads only into a file. Without a writable temporary directory, they are left out. */
    static String ofAllThreads() {
        try {
            Path directory = Files.createTempDirectory("highlander-threads").toAbsolutePath();
            Path file = directory.resolve("dump");
            try {
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).dumpThreads(file.toString(),
                        HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
                return Files.readString(file);
            } finally {
                Files.deleteIfExists(file);
                Files.delete(directory);
            }
        } catch (IOException e) {
            return "(virtual threads cannot be dumped: " + e + ")\n" + ofPlatformThreads();
        }
    }

    private static String ofPlatformThreads() {
        StringBuilder text = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            text.append("\n\"").append(thread.getName()).append("\" ").append(thread.getState()).append('\n');
            for (StackTraceElement frame : stack) {
                text.append("    at ").append(frame).append('\n');
            }
        });
        return text.toString();
    }
}
