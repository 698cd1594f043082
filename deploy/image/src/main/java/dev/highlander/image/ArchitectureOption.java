package dev.highlander.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option that names the CPU architectures to build for. */
final class ArchitectureOption {
    private static final Set<String> CROSS_BUILT = Set.of("amd64", "arm64");

    @Option(names = "--architecture", paramLabel = "ARCH", split = ",", description = "The CPU architectures: amd64, arm64 or both. Default: this machine's. Another one needs apt and a cross compiler.")
    List<String> names = new ArrayList<>();

    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    /** The chosen architectures, sorted; never empty. */
    List<String> values() {
        for (String name : names) {
            if (!CROSS_BUILT.contains(name) && !name.equals(HostPlatform.ARCHITECTURE)) {
                throw new ParameterException(spec.commandLine(),
                        "--architecture: found `" + name + "`, expected amd64 or arm64");
            }
        }
        return names.isEmpty() ? List.of(HostPlatform.ARCHITECTURE) : names.stream().distinct().sorted().toList();
    }
}
