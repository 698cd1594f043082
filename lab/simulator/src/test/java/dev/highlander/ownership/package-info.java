/** Mutants of the elector and store. They share the core's package to access its package-private rules. */
@NullMarked
package dev.highlander.ownership;

import org.jspecify.annotations.NullMarked;
