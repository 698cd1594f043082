/**
 * Authentication by client certificate, service account token or in-process identity. The result is a {@link
 * dev.highlander.controlplane.apiserver.identity.User} or a 401.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.identity;

import org.jspecify.annotations.NullMarked;
