/** The reasons of conditions and events, and how a finding becomes a status. Pure. */
@NullMarked
package dev.highlander.workloads.base.reasons;

import org.jspecify.annotations.NullMarked;
