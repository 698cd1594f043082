/**
 * Asks others about writes: webhooks, and policies written in CEL.
 *
 * <p>In: configurations, webhooks and policies as they are stored, compiled once for each of their versions; a write on its way. Out: the
 * object as webhooks changed it, warnings, or a refusal in Kubernetes' words. Where none is configured, a write costs one look into the
 * store's index for each of the three collections.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.admission.review;

import org.jspecify.annotations.NullMarked;
