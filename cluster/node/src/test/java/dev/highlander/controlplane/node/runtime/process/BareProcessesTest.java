package dev.highlander.controlplane.node.runtime.process;

import org.junit.jupiter.api.Tag;

/** The contract on a machine that allows neither namespaces nor control groups. */
@Tag("integration")
class BareProcessesTest extends ProcessRuntimeContract {
    @Override
    Machine machine(Machine detected) {
        return detected.with(Isolation.NONE, Cgroups.NONE);
    }
}
