/**
 * What people are told of workloads, apart from their status: {@code logs}, notifications and the {@code timeline} of
 * holders.
 */
@NullMarked
package dev.highlander.workloads.report;

import org.jspecify.annotations.NullMarked;
