package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.identity.User;
import java.util.List;

/**
 * A union of authorizers: allows a request if any of them does, and otherwise denies it with the last non-empty reason.
 */
public final class Authorizers implements Authorizer {
    private final List<Authorizer> all;

    /** Consults the authorizers in the given order. */
    public Authorizers(List<Authorizer> all) {
        this.all = List.copyOf(all);
    }

    @Override
    public Decision authorize(User user, Attributes attributes) {
        String reason = "";
        for (Authorizer one : all) {
            Decision decision = one.authorize(user, attributes);
            if (decision.allowed()) {
                return decision;
            }
            reason = decision.reason().isEmpty() ? reason : decision.reason();
        }
        return Decision.deny(reason);
    }
}
