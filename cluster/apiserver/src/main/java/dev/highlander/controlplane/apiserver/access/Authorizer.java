package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.identity.User;

/**
 * Decides whether a user may make a request. It runs for every request, so it must be fast and have no side effects.
 */
@FunctionalInterface
public interface Authorizer {
    Decision authorize(User user, Attributes attributes);
}
