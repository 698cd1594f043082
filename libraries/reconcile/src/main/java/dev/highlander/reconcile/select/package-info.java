/**
 * Selectors: which labels match.
 *
 * <p>In comes a selector as it stands in an object, out comes a question that can be asked of many objects cheaply.
 */
@NullMarked
package dev.highlander.reconcile.select;

import org.jspecify.annotations.NullMarked;
