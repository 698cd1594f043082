/** The ground floor: what all other packages need of objects, runs, reasons and the API server. */
@NullMarked
package dev.highlander.workloads.base;

import org.jspecify.annotations.NullMarked;
