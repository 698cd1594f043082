package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Handles the headers {@code Impersonate-User}, {@code -Group}, {@code -Uid} and {@code -Extra-KEY}, as sent by
 * {@code kubectl --as}. Each value needs its own {@code impersonate} permission.
 */
public final class Impersonation {
    private static final String ANY = "Impersonate-";
    private static final String USER = "Impersonate-User";
    private static final String GROUP = "Impersonate-Group";
    private static final String UID = "Impersonate-Uid";
    private static final String EXTRA = "impersonate-extra-";
    private static final String ACCOUNT = "system:serviceaccount:";
    private static final String AUTHENTICATION = "authentication.k8s.io";

    private final Authorizer authorizer;

    public Impersonation(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /**
     * Returns the impersonated user, or the authenticated user if there is no impersonation.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 403 if not permitted, 400 if the headers
     *     name no user
     */
    public User of(User asking, Exchange exchange) {
        if (!exchange.hasHeaders(ANY)) {
            return asking;
        }
        String name = exchange.header(USER);
        List<String> groups = new ArrayList<>(exchange.headers(GROUP));
        String uid = exchange.header(UID);
        Map<String, List<String>> extra = extra(exchange);
        if (name == null || name.isEmpty()) {
            if (!groups.isEmpty() || uid != null || !extra.isEmpty()) {
                throw ApiStatus.badRequest("groups, uid or extra are to be impersonated without a user; name one in "
                        + USER);
            }
            return asking;
        }
        List<String> account = serviceAccount(name);
        if (account.isEmpty()) {
            allow(asking, "", "users", "", "", name);
        } else {
            allow(asking, "", "serviceaccounts", "", account.getFirst(), account.getLast());
        }
        groups.forEach(group -> allow(asking, "", "groups", "", "", group));
        if (uid != null) {
            allow(asking, AUTHENTICATION, "uids", "", "", uid);
        }
        extra.forEach((key, values) -> values
                .forEach(value -> allow(asking, AUTHENTICATION, "userextras", key, "", value)));
        return new User(name, uid == null ? "" : uid, withImplied(name, account, groups), extra);
    }

    /** The namespace and name of a service account's user; empty for any other user. */
    private static List<String> serviceAccount(String user) {
        if (!user.startsWith(ACCOUNT)) {
            return List.of();
        }
        String[] parts = user.substring(ACCOUNT.length()).split(":", -1);
        boolean valid = parts.length == 2 && NameFormats.dnsLabel(parts[0]).isEmpty()
                && NameFormats.dnsSubdomain(parts[1]).isEmpty();
        return valid ? List.of(parts) : List.of();
    }

    private void allow(User asking, String group, String resource, String subresource, String namespace, String name) {
        authorizer.require(asking, new Attributes("impersonate", group, resource, subresource, namespace, name, ""));
    }

    /** Adds the implied groups: authenticated or unauthenticated, and a service account's groups if none were given. */
    private static List<String> withImplied(String name, List<String> account, List<String> groups) {
        List<String> all = new ArrayList<>(groups);
        if (groups.isEmpty() && !account.isEmpty()) {
            all.add("system:serviceaccounts");
            all.add("system:serviceaccounts:" + account.getFirst());
        }
        boolean anonymous = name.equals(User.ANONYMOUS.name());
        String implied = anonymous ? User.UNAUTHENTICATED : User.AUTHENTICATED;
        if (!all.contains(implied) && !all.contains(User.UNAUTHENTICATED)) {
            all.add(implied);
        }
        return all;
    }

    private static Map<String, List<String>> extra(Exchange exchange) {
        Map<String, List<String>> extra = new HashMap<>();
        for (String header : exchange.headerNames()) {
            String lower = header.toLowerCase(Locale.ROOT);
            if (lower.startsWith(EXTRA)) {
                extra.put(URLDecoder.decode(lower.substring(EXTRA.length()), StandardCharsets.UTF_8),
                        exchange.headers(header));
            }
        }
        return extra;
    }
}
