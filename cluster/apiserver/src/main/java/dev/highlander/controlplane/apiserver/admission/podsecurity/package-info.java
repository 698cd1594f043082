/**
 * Pod Security admission: the Pod Security Standards, applied as a namespace's labels ask.
 *
 * <p>In: a write of a pod, of a pod template or of a namespace. Out: a rejection, warnings, or an audit annotation.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.admission.podsecurity;

import org.jspecify.annotations.NullMarked;
