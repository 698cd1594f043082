/** The controllers and simulated nodes behind {@link dev.highlander.testkit.TestCluster#withControllers}. */
@NullMarked
package dev.highlander.testkit.controllers;

import org.jspecify.annotations.NullMarked;
