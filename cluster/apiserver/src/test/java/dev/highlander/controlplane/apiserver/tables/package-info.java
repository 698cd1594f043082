/** Generates the API server's tables from a real kube-apiserver. {@code scripts/api-tables} runs it. */
@NullMarked
package dev.highlander.controlplane.apiserver.tables;

import org.jspecify.annotations.NullMarked;
