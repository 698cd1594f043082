package dev.highlander.controlplane.node.runtime.process;

/**
 * The absolute paths of host tools, which must be found regardless of a container's {@code PATH}.
 *
 * @param setpriv switches users (util-linux); empty if missing
 * @param env sets variables whose names are invalid in a shell
 * @param terminals whether the tools for pseudo-terminals exist
 */
record Tools(String setpriv, String env, boolean terminals) {}
