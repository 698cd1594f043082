/**
 * Tokens of service accounts that stand in secrets, for who cannot ask for one.
 *
 * <p>In come secrets of the type {@code kubernetes.io/service-account-token} and the accounts they name, out goes the token in the secret.
 */
@NullMarked
package dev.highlander.controlplane.controllers.token;

import org.jspecify.annotations.NullMarked;
