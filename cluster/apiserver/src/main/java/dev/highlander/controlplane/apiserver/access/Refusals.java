package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;

/** Builds authorization errors with Kubernetes' wording. */
public final class Refusals {
    private Refusals() {}

    /** Returns the 403 for a denied request. */
    public static StatusException forbidden(User user, Attributes attributes, Decision decision) {
        String why = decision.reason().isEmpty() ? "" : ": " + decision.reason();
        if (attributes.resource().isEmpty()) {
            String message = "forbidden: User \"" + user.name() + "\" cannot " + attributes.verb() + " path \""
                    + attributes.path() + "\"" + why;
            return new ApiStatus(403, "Forbidden", message, ApiStatus.Details.EMPTY).exception();
        }
        String resource = attributes.resourceAndSubresource();
        String where = attributes.namespace().isEmpty()
                ? " at the cluster scope"
                : " in the namespace \"" + attributes.namespace() + "\"";
        return ApiStatus.forbidden(attributes.group(), attributes.resource(), attributes.name(),
                "User \"" + user.name() + "\" cannot " + attributes.verb() + " resource \"" + resource
                        + "\" in API group \"" + attributes.group() + "\"" + where + why);
    }
}
