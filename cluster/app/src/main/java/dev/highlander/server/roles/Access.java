package dev.highlander.server.roles;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.access.NodeAuthorizer;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Kubeconfig;
import dev.highlander.pki.PkiException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The identity for which a kubeconfig is issued.
 *
 * @param name the user name
 * @param groups the user's groups
 * @param node whether it is a node, whose certificate is also a server certificate
 */
public record Access(String name, List<String> groups, boolean node) {
    private static final Pattern USER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9:@._-]{0,252}");
    private static final String NODE = "node:";

    /**
     * Resolves {@code scheduler}, {@code controller-manager}, {@code admin}, {@code node:NAME} or any other user name.
     *
     * @param groups additional groups
     * @throws UserError if the name is invalid
     */
    public static Access of(String user, List<String> groups) {
        if (!USER.matcher(user).matches()) {
            throw new UserError("user '" + user + "': expected 1 to 253 letters, digits and ': @ . _ -'");
        }
        return switch (user) {
            case "scheduler" -> new Access("system:kube-scheduler", with(groups, GroupAuthorizer.COMPONENTS), false);
            case "controller-manager" -> new Access("system:kube-controller-manager",
                    with(groups, GroupAuthorizer.COMPONENTS), false);
            case "admin" -> new Access("highlander-admin", with(groups, "system:masters"), false);
            default -> user.startsWith(NODE)
                    ? new Access("system:node:" + user.substring(NODE.length()), List.of(NodeAuthorizer.NODES), true)
                    : new Access(user, List.copyOf(groups), false);
        };
    }

    private static List<String> with(List<String> groups, String group) {
        List<String> all = new ArrayList<>(groups);
        all.add(group);
        return all;
    }

    /**
     * Issues a certificate and writes it to a kubeconfig that only its owner can read.
     *
     * @param addresses for a node, the addresses at which API servers reach it
     * @param server the API server's URL
     */
    public Credential write(ClusterPki pki, List<String> addresses, URI server, Path out) throws PkiException {
        Credential credential = node
                ? pki.authority().member(name, groups, addresses)
                : pki.authority().client(name, groups);
        new Kubeconfig(server, pki.authority().certificate(), credential).write(out);
        return credential;
    }
}
