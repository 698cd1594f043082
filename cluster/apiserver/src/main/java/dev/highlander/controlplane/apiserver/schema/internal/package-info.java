/** Details of custom resource validation that several packages need. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.controlplane.apiserver.schema.internal;

import org.jspecify.annotations.NullMarked;
