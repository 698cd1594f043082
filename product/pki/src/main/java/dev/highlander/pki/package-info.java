/**
 * The embedded cluster's PKI: a CA, the server certificate and client certificates, all with ECDSA on P-256.
 *
 * <p>Keys, certificates and kubeconfigs are stored with owner-only permissions. Only {@link SigningRequest} needs
 * Bouncy Castle, which the API server module provides.
 */
@NullMarked
package dev.highlander.pki;

import org.jspecify.annotations.NullMarked;
