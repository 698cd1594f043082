/**
 * Authorization: RBAC, the Node authorizer, impersonation, and fencing by request headers.
 *
 * <p>Authorizers see the user and the request's {@link dev.highlander.controlplane.apiserver.access.Attributes}, never
 * its body.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.access;

import org.jspecify.annotations.NullMarked;
