/** An operator as users of Java Operator SDK write it: managed dependent resources by server-side apply, a finalizer, a status, an informer of its own. */
@NullMarked
package dev.highlander.compatibility.site;

import org.jspecify.annotations.NullMarked;
