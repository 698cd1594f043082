package dev.highlander.server.node;

import dev.highlander.app.cli.UserError;

/**
 * The operating system of a node.
 *
 * @param name as in the system property {@code os.name}
 */
record OperatingSystem(String name) {
    static OperatingSystem current() {
        return new OperatingSystem(System.getProperty("os.name", "unknown"));
    }

    /**
     * Checks that pods can run as processes here.
     *
     * @throws UserError if they cannot; names what works instead
     */
    void requireProcessRuntime() {
        if (!name.equals("Linux")) {
            throw new UserError("pods can run as processes only on Linux, and this is " + name
                    + "; use 'highlander up --runtime simulated' (a cluster whose pods run nothing), "
                    + "'highlander controller --kubeconfig FILE' with a cluster such as kind or Docker Desktop, or a Linux VM");
        }
    }
}
