package dev.highlander.resources.config;

import java.util.List;

/**
 * How a controller treats the guards of all its workloads.
 *
 * @param byDefault whether workloads that say nothing about a guard get one
 * @param fencingDrivers the CSI drivers that cut a node off from a volume when they detach it
 * @param architectures the CPU architectures that the guard's image has; empty if they are not known
 * @param registries where entry points are read
 * @param moveVolumes whether exclusive disks are taken from a lost node
 */
public record GuardConfig(boolean byDefault, List<String> fencingDrivers, List<String> architectures,
        RegistryConfig registries, boolean moveVolumes) {
    /** Nothing is set. */
    public static final GuardConfig NONE = new GuardConfig(false, List.of(), List.of());

    public GuardConfig {
        fencingDrivers = List.copyOf(fencingDrivers);
        architectures = List.copyOf(architectures);
    }

    /** With volumes that are moved. */
    public GuardConfig(boolean byDefault, List<String> fencingDrivers, List<String> architectures,
            RegistryConfig registries) {
        this(byDefault, fencingDrivers, architectures, registries, true);
    }

    /** Without registries. */
    public GuardConfig(boolean byDefault, List<String> fencingDrivers, List<String> architectures) {
        this(byDefault, fencingDrivers, architectures, RegistryConfig.NONE);
    }
}
