package dev.highlander.controlplane.node.runtime;

/**
 * A container's stdin and TTY settings.
 *
 * @param input {@code stdin}; if false, standard input is empty
 * @param once {@code stdinOnce}: stdin closes when the first attached client disconnects
 * @param terminal {@code tty}, which merges stdout and stderr
 */
public record Console(boolean input, boolean once, boolean terminal) {
    /** No stdin and no TTY. */
    public static final Console NONE = new Console(false, false, false);
}
