package dev.highlander.controlplane.node.runtime;

import java.nio.file.Path;
import java.util.Locale;

/**
 * A bind mount of a host file or directory.
 *
 * @param volume the volume's name
 * @param source the host path, which exists when the container starts
 * @param target the absolute path in the container
 */
public record Mount(String volume, Path source, String target, boolean readOnly) {
    /** The variable that holds a volume's directory on a machine that allows no mounts. */
    public static String variable(String volume) {
        return "HIGHLANDER_MOUNT_" + volume.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    }
}
