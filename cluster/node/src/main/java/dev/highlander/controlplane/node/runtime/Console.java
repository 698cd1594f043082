package dev.highlander.controlplane.node.runtime;

/**
 * Whether somebody may speak to a container's main process.
 *
 * @param input    whether it reads what they send; else its standard input is empty
 * @param once     whether its input ends with the first of them who leaves
 * @param terminal whether it has a terminal, which takes both outputs
 */
public record Console(boolean input, boolean once, boolean terminal) {
    /** Nobody may. */
    public static final Console NONE = new Console(false, false, false);
}
