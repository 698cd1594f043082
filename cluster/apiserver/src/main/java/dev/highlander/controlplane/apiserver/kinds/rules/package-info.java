/**
 * Defaulting, validation and update rules for Kubernetes' built-in kinds.
 *
 * <p>The rules take decoded objects, and either modify them in place or report field errors in Kubernetes' order and
 * wording. They do not depend on requests or storage.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.kinds.rules;

import org.jspecify.annotations.NullMarked;
