/**
 * Long-lived tokens in Secrets of type {@code kubernetes.io/service-account-token}, for clients that cannot use the
 * TokenRequest API.
 */
@NullMarked
package dev.highlander.controlplane.controllers.token;

import org.jspecify.annotations.NullMarked;
