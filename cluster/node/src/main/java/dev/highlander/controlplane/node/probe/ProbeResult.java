package dev.highlander.controlplane.node.probe;

/**
 * The result of a probe or hook.
 *
 * @param output the output or error to show the user; may be empty
 */
record ProbeResult(boolean success, String output) {
    private static final int LONGEST = 10 * 1024;

    ProbeResult {
        output = output.length() > LONGEST ? output.substring(0, LONGEST) : output;
    }

    static ProbeResult good(String output) {
        return new ProbeResult(true, output);
    }

    static ProbeResult bad(String output) {
        return new ProbeResult(false, output);
    }
}
