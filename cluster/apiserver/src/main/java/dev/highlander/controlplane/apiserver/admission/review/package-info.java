/**
 * Dynamic admission control: admission webhooks and ValidatingAdmissionPolicies.
 *
 * <p>Each stored configuration is compiled once per resourceVersion. If none exists, a write costs one index lookup in
 * each of three collections.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.admission.review;

import org.jspecify.annotations.NullMarked;
