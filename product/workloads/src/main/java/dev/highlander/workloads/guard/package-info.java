/**
 * The leader's half of the guard: it builds guarded pods, follows their Leases and replaces a lost holder. It serves
 * declared and injected workloads alike, and knows no plan or snapshot of either.
 */
@NullMarked
package dev.highlander.workloads.guard;

import org.jspecify.annotations.NullMarked;
