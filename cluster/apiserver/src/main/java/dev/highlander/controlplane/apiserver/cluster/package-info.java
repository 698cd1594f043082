/** Read-only access to stored objects for authorizers and admission plugins, comparable to Kubernetes' listers. */
@NullMarked
package dev.highlander.controlplane.apiserver.cluster;

import org.jspecify.annotations.NullMarked;
