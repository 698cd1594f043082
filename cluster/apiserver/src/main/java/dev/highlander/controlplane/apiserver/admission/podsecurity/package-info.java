/**
 * Pod Security admission. Checks pods, pod templates and namespaces against the Pod Security Standards that the
 * namespace's labels select, and reports violations as rejections, warnings or audit annotations.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.admission.podsecurity;

import org.jspecify.annotations.NullMarked;
