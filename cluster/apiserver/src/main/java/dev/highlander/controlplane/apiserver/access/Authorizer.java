package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.identity.User;

/**
 * Decides whether a user may make a request. It runs for every request, so it must be fast and have no side effects.
 */
@FunctionalInterface
public interface Authorizer {
    Decision authorize(User user, Attributes attributes);

    /**
     * Returns only if the request is allowed.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 403 if it is denied
     */
    default void require(User user, Attributes attributes) {
        Decision decision = authorize(user, attributes);
        if (!decision.allowed()) {
            throw Refusals.forbidden(user, attributes, decision);
        }
    }
}
