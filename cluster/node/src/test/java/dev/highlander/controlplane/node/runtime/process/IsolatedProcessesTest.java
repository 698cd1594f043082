package dev.highlander.controlplane.node.runtime.process;

import org.junit.jupiter.api.Tag;

/** The contract with everything the machine has. */
@Tag("integration")
class IsolatedProcessesTest extends ProcessRuntimeContract {
    @Override
    Machine machine(Machine detected) {
        return detected;
    }
}
