/**
 * Label selectors, node selectors and tolerations. A selector is parsed once and can then be matched cheaply against
 * many objects.
 */
@NullMarked
package dev.highlander.reconcile.select;

import org.jspecify.annotations.NullMarked;
