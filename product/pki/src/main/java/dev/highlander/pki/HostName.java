package dev.highlander.pki;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** This machine's name, for certificates, nodes and controllers. */
public final class HostName {
    private static final Path KERNEL_VALUE = Path.of("/proc/sys/kernel/hostname");

    private HostName() {}

    /** Prefers the kernel's value, because {@code getLocalHost()} fails or takes seconds if the name does not resolve. */
    public static String read() throws IOException {
        return Files.isReadable(KERNEL_VALUE)
                ? Files.readString(KERNEL_VALUE).strip()
                : InetAddress.getLocalHost().getHostName();
    }
}
