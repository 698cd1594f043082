/**
 * Custom resources: what definitions may say, what they become, and the registry in which their kinds come and go.
 *
 * <p>In: CustomResourceDefinition objects. Out: problems, defaults, conditions, and rows of the registry like those of built-in
 * kinds. Who converts objects between versions is given from outside.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.kinds.custom;

import org.jspecify.annotations.NullMarked;
