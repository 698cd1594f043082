package dev.highlander.controlplane.apiserver.identity;

import java.util.List;
import java.util.Map;

/**
 * The user of a request, like Kubernetes' {@code UserInfo}.
 *
 * @param name the user name
 * @param uid a unique id; may be empty
 * @param groups the groups
 * @param extra additional attributes from the authenticator
 */
public record User(String name, String uid, List<String> groups, Map<String, List<String>> extra) {
    /** The group of all authenticated users. */
    public static final String AUTHENTICATED = "system:authenticated";
    /** The group of anonymous requests. */
    public static final String UNAUTHENTICATED = "system:unauthenticated";
    /** The superuser group. */
    public static final String MASTERS = "system:masters";
    /** The key in {@code extra} that identifies the credential used. */
    public static final String CREDENTIAL_ID = "authentication.kubernetes.io/credential-id";
    /** The user of requests without credentials. */
    public static final User ANONYMOUS = new User("system:anonymous", "", List.of(UNAUTHENTICATED), Map.of());

    public User {
        groups = List.copyOf(groups);
        extra = Map.copyOf(extra);
    }

    public boolean isIn(String group) {
        return groups.contains(group);
    }
}
