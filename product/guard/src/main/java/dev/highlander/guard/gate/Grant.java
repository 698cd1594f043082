package dev.highlander.guard.gate;

/**
 * What the agent tells a gate.
 *
 * @param gate the id of the gate that it is for; any other ignores it, so it survives neither a restart nor a reboot
 * @param deadline on that gate's clock, in hundredths of a second
 * @param stop whether the program is to stop now, in good order
 */
public record Grant(String gate, long epoch, long deadline, boolean stop) {
    /** As the file has it. */
    public String line() {
        return gate + " " + epoch + " " + deadline + (stop ? " stop\n" : " run\n");
    }
}
