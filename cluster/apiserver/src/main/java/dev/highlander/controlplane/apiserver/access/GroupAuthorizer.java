package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.identity.User;

/** The permissions that hold without any role: administrators and the parts of the control plane may do anything. */
public final class GroupAuthorizer implements Authorizer {
    /** The group of the control plane's own parts. */
    public static final String COMPONENTS = "highlander:components";

    @Override
    public Decision authorize(User user, Attributes attributes) {
        return user.isIn(User.MASTERS) || user.isIn(COMPONENTS) ? Decision.allow("") : Decision.deny("");
    }
}
