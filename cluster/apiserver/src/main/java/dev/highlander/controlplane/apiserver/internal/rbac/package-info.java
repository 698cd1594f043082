/** RBAC rules and bindings, shared by authorization, the escalation check and the default roles. */
@NullMarked
package dev.highlander.controlplane.apiserver.internal.rbac;

import org.jspecify.annotations.NullMarked;
