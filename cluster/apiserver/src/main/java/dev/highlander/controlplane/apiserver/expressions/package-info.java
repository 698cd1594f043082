/**
 * CEL support for CRD validation rules ({@code x-kubernetes-validations}), admission policies and webhook match
 * conditions.
 *
 * <p>It includes Kubernetes' function libraries and cost limits. The CEL library is loaded only when the first
 * expression is compiled.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.expressions;

import org.jspecify.annotations.NullMarked;
