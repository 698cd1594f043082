/** Tests of disruption budgets. */
@NullMarked
package dev.highlander.controlplane.controllers.disruption;

import org.jspecify.annotations.NullMarked;
