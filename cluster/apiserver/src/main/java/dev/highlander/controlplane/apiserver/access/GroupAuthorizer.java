package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.identity.User;

/** Allows every request from {@code system:masters} and from the control plane's components, regardless of RBAC. */
public final class GroupAuthorizer implements Authorizer {
    /** The group of the control plane's components. */
    public static final String COMPONENTS = "highlander:components";

    @Override
    public Decision authorize(User user, Attributes attributes) {
        return user.isIn(User.MASTERS) || user.isIn(COMPONENTS) ? Decision.allow("") : Decision.deny("");
    }
}
