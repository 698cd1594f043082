package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.identity.User;
import java.util.List;

/** Several authorizers: the first that allows something decides; if none does, the last reason given is told. */
public final class Authorizers implements Authorizer {
    private final List<Authorizer> all;

    /** These, asked in this order. */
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
