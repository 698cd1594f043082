/**
 * Replays requests recorded against a real Kubernetes API server and compares the responses. Accepted differences are
 * listed with reasons in {@link dev.highlander.controlplane.apiserver.replay.Allowed}.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.replay;

import org.jspecify.annotations.NullMarked;
