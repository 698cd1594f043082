package dev.highlander.resources.config;

import java.util.List;

/**
 * A controller's settings for the guards of all its workloads.
 *
 * @param byDefault whether workloads without guard settings get a guard
 * @param fencingDrivers the CSI drivers that cut a node off from a volume when they detach it
 * @param architectures the CPU architectures that the guard's image has; empty if they are not known
 * @param registries the registries from which images' entry points are read
 * @param moveVolumes whether exclusive disks are taken from a lost node
 */
public record GuardConfig(boolean byDefault, List<String> fencingDrivers, List<String> architectures,
        RegistryConfig registries, boolean moveVolumes) {
    /** The default settings. */
    public static final GuardConfig NONE = new GuardConfig(false, List.of(), List.of(), RegistryConfig.NONE, true);

    public GuardConfig {
        fencingDrivers = List.copyOf(fencingDrivers);
        architectures = List.copyOf(architectures);
    }
}
