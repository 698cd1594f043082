package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.guard.internal.NativeGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Does for a test what {@code up} does before it opens a node's runtime. */
public final class InstalledGate {
    private InstalledGate() {}

    public static void in(Path node) throws IOException {
        Files.createDirectories(ProcessRuntime.programs(node));
        NativeGate.install(ProcessRuntime.gate(node));
    }
}
