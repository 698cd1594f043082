/** Stand-ins for the {@code kube-apiserver} and {@code etcd} that controller-runtime's envtest starts. */
@NullMarked
package dev.highlander.server.envtest;

import org.jspecify.annotations.NullMarked;
