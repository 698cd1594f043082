package dev.highlander.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The JVM among the twins' programs: it runs in a pod, and saves its data in a shutdown hook. */
final class SavingProgram {
    private SavingProgram() {}

    static void main() throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(SavingProgram::save, "save"));
        System.out.println("ready");
        Thread.currentThread().join();
    }

    private static void save() {
        try {
            Files.write(Path.of("/data/value"), Files.readAllBytes(Path.of("/witness/value")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        System.out.println("shutdown hook");
    }
}
