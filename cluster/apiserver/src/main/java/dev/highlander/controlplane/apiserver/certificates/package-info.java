/**
 * CertificateSigningRequests: their admission rules, and the built-in signers that issue certificates from the cluster
 * CA.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.certificates;

import org.jspecify.annotations.NullMarked;
