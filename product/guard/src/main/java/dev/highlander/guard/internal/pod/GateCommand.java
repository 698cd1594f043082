package dev.highlander.guard.internal.pod;

import dev.highlander.guard.gate.GateTools;
import java.util.Collections;
import java.util.List;

/** Recognizes the gate in a container's command line. */
public final class GateCommand {
    private GateCommand() {}

    /**
     * Whether a container's command, followed by its arguments, starts the gate. A webhook may have put a wrapper before it, as Bank-Vaults does with
     * {@code vault-env}. No such wrapper runs beside the program, because the gate starts nothing unless it has become PID 1.
     */
    public static boolean startsGate(GateTools tools, List<String> words) {
        return (!words.isEmpty() && words.getFirst().startsWith(tools.folder() + "/"))
                || Collections.indexOfSubList(words, List.of(tools.program().toString(), "run", "--container")) >= 0;
    }
}
