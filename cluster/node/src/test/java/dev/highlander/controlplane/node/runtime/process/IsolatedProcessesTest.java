package dev.highlander.controlplane.node.runtime.process;

import org.junit.jupiter.api.Tag;

/** The contract with all isolation that the host supports. */
@Tag("integration")
class IsolatedProcessesTest extends ProcessRuntimeContract {
    @Override
    Machine machine(Machine detected) {
        return detected;
    }
}
