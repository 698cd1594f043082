package dev.highlander.controlplane.apiserver.access;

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
        allowName(asking, name);
        groups.forEach(group -> allow(asking, "", "groups", "", "", group));
        if (uid != null) {
            allow(asking, AUTHENTICATION, "uids", "", "", uid);
        }
        extra.forEach((key, values) -> values
                .forEach(value -> allow(asking, AUTHENTICATION, "userextras", key, "", value)));
        return new User(name, uid == null ? "" : uid, withImplied(name, groups), extra);
    }

    private void allowName(User asking, String name) {
        if (!name.startsWith(ACCOUNT)) {
            allow(asking, "", "users", "", "", name);
            return;
        }
        String[] parts = name.substring(ACCOUNT.length()).split(":", -1);
        if (parts.length != 2) {
            throw ApiStatus.badRequest(USER + " '" + name + "': expected " + ACCOUNT + "NAMESPACE:NAME");
        }
        allow(asking, "", "serviceaccounts", "", parts[0], parts[1]);
    }

    private void allow(User asking, String group, String resource, String subresource, String namespace, String name) {
        Attributes attributes = new Attributes("impersonate", group, resource, subresource, namespace, name, "");
        Decision decision = authorizer.authorize(asking, attributes);
        if (!decision.allowed()) {
            throw Refusals.forbidden(asking, attributes, decision);
        }
    }

    /** Adds the implied groups: authenticated or unauthenticated, and a service account's groups if none were given. */
    private static List<String> withImplied(String name, List<String> groups) {
        List<String> all = new ArrayList<>(groups);
        if (groups.isEmpty() && name.startsWith(ACCOUNT)) {
            all.add("system:serviceaccounts");
            all.add("system:serviceaccounts:" + name.substring(ACCOUNT.length(), name.lastIndexOf(':')));
        }
        boolean anonymous = name.equals(User.ANONYMOUS.name());
        String implied = anonymous ? User.UNAUTHENTICATED : User.AUTHENTICATED;
        if (!all.contains(implied)) {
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
