package dev.highlander.console.model;

import java.time.Instant;

/**
 * The state of a controller's config file.
 *
 * @param file its path
 * @param loadedAt when the version in effect was loaded
 * @param refused why a newer version was rejected; empty if none was
 */
public record ConfigurationView(String file, Instant loadedAt, String refused) {}
