/** Parts of the control plane in processes of their own. */
@NullMarked
package dev.highlander.app.roles;

import org.jspecify.annotations.NullMarked;
