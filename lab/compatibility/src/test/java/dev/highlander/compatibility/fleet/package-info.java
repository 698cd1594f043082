/** An operator with leader election that runs a workflow of its own, with a changing number of dependent resources. */
@NullMarked
package dev.highlander.compatibility.fleet;

import org.jspecify.annotations.NullMarked;
