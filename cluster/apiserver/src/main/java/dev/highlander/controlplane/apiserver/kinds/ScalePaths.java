package dev.highlander.controlplane.apiserver.kinds;

import org.jspecify.annotations.Nullable;

/**
 * JSON pointers to the fields that the scale subresource exposes.
 *
 * @param specReplicas the desired replica count
 * @param statusReplicas the observed replica count
 * @param selector the label selector, as a string or a structured selector; null if there is none
 */
public record ScalePaths(String specReplicas, String statusReplicas, @Nullable String selector) {}
