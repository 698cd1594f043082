/**
 * Checks that the manifests of {@code deploy/fencing} match Kubernetes' schema, enforce the intended rules, and agree
 * with the API server's built-in admission.
 */
@NullMarked
package dev.highlander.testkit.fencing;

import org.jspecify.annotations.NullMarked;
