package dev.highlander.app.node;

import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import dev.highlander.guard.agent.PodAgent;
import dev.highlander.guard.gate.GateTools;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Supplies {@code highlander-guard} to pods that are processes; other runtimes take it from Highlander's image. */
final class GuardProgram {
    /** As in the image, whose file {@code guard-options} says why. */
    private static final String JVM_OPTIONS = "-Xms4m -Xmx24m -Xmn2m -Xss256k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=16m -XX:-UsePerfData"
            + " -XX:TrimNativeHeapInterval=10000 -XX:+ExitOnOutOfMemoryError -Xlog:disable -Xlog:all=error:stderr -Dslf4j.internal.verbosity=ERROR";
    private static final Pattern NEEDED = Pattern
            .compile("highlander-guard|highlander-ownership-core|jackson-core|slf4j-api");

    private GuardProgram() {}

    static void install(Path nodeDirectory) throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1)).map(Path::of)
                .filter(entry -> Files.isDirectory(entry) || NEEDED.matcher(String.valueOf(entry.getFileName())).find())
                .map(entry -> entry.toAbsolutePath().toString()).collect(Collectors.joining(File.pathSeparator));
        Path folder = Files.createDirectories(ProcessRuntime.programs(nodeDirectory));
        Path next = Files.writeString(folder.resolve("next"), "#!/bin/sh\nexport MALLOC_ARENA_MAX=1\nexec "
                + GateTools.quote(Path.of(System.getProperty("java.home"), "bin", "java").toString()) + " "
                + JVM_OPTIONS + " -cp " + GateTools.quote(classPath)
                + " " + PodAgent.class.getName() + " --local \"$@\"\n");
        Files.move(Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwxr-xr-x")),
                folder.resolve("highlander-guard"), StandardCopyOption.ATOMIC_MOVE);
    }
}
