package dev.highlander.controlplane.node;

import com.sun.management.OperatingSystemMXBean;
import dev.highlander.controlplane.node.pressure.Reserve;
import dev.highlander.controlplane.node.pressure.Signal;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.NodeSystemInfoBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads this machine's capacity and system info for the Node's status. Unreadable values are left empty.
 *
 * @param directory the pods' directory, whose file system is the node's ephemeral storage
 */
record MachineFacts(Path directory) {
    /** Returns the CPU architecture as a GOARCH name. */
    static String architecture() {
        String name = System.getProperty("os.arch", "").toLowerCase(Locale.ROOT);
        return switch (name) {
            case "x86_64", "amd64" -> "amd64";
            case "aarch64", "arm64" -> "arm64";
            default -> name;
        };
    }

    /** Cores, memory, disk, and the number of pods. */
    Map<String, Quantity> capacity(int pods) throws IOException {
        Map<String, Quantity> capacity = new TreeMap<>();
        capacity.put("cpu", new Quantity(Integer.toString(Runtime.getRuntime().availableProcessors())));
        capacity.put("memory", new Quantity(memory("MemTotal") / 1024 + "Ki"));
        capacity.put("ephemeral-storage", new Quantity(store().getTotalSpace() / 1024 + "Ki"));
        capacity.put("pods", new Quantity(Integer.toString(pods)));
        return capacity;
    }

    /** Returns the available and total memory and disk space. */
    Map<Signal, Reserve> reserves() throws IOException {
        FileStore store = store();
        return Map.of(Signal.MEMORY, new Reserve(memory("MemAvailable"), memory("MemTotal")), Signal.DISK,
                new Reserve(store.getUsableSpace(), store.getTotalSpace()));
    }

    static String bootId() throws IOException {
        return read("/proc/sys/kernel/random/boot_id");
    }

    NodeSystemInfo system(String runtime, String version) throws IOException {
        return new NodeSystemInfoBuilder().withArchitecture(architecture())
                .withBootID(bootId())
                .withContainerRuntimeVersion(runtime).withKernelVersion(read("/proc/sys/kernel/osrelease"))
                .withKubeProxyVersion("")
                .withKubeletVersion(version).withMachineID(read("/etc/machine-id"))
                .withOperatingSystem(System.getProperty("os.name", "").toLowerCase(Locale.ROOT)).withOsImage(image())
                .withSystemUUID(read("/etc/machine-id")).build();
    }

    private FileStore store() throws IOException {
        Files.createDirectories(directory);
        return Files.getFileStore(directory);
    }

    /**
     * A field of {@code /proc/meminfo} in bytes. Other systems than Linux do not tell how much of their cache is available, so there all
     * memory counts as available.
     */
    static long memory(String field) throws IOException {
        Path fields = Path.of("/proc/meminfo");
        if (!Files.isReadable(fields)) {
            return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        }
        for (String line : Files.readAllLines(fields, StandardCharsets.US_ASCII)) {
            if (line.startsWith(field + ":")) {
                return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
            }
        }
        throw new IOException("/proc/meminfo does not name " + field);
    }

    private static String image() throws IOException {
        Path release = Path.of("/etc/os-release");
        if (Files.isReadable(release)) {
            for (String line : Files.readAllLines(release, StandardCharsets.UTF_8)) {
                if (line.startsWith("PRETTY_NAME=")) {
                    return line.substring("PRETTY_NAME=".length()).replace("\"", "");
                }
            }
        }
        return "";
    }

    private static String read(String file) throws IOException {
        Path path = Path.of(file);
        return Files.isReadable(path) ? Files.readString(path, StandardCharsets.US_ASCII).strip() : "";
    }
}
