package dev.highlander.controlplane.node.runtime;

import java.nio.file.Path;

/**
 * A bind mount of a host file or directory.
 *
 * @param volume the volume's name
 * @param source the host path, which exists when the container starts
 * @param target the absolute path in the container
 */
public record Mount(String volume, Path source, String target, boolean readOnly) {}
