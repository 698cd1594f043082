/**
 * Generated cases: a seed gives a pod's shape and a sequence of operations ({@link dev.highlander.e2e.generated.Generator}). A
 * {@link dev.highlander.e2e.generated.Campaign} applies them to a guarded object and to its unguarded twin on real kubelets, records the heartbeats
 * of every container and the responses to a client, and gives a verdict. The cluster comes in as a {@link dev.highlander.e2e.generated.Testbed}.
 */
@NullMarked
package dev.highlander.e2e.generated;

import org.jspecify.annotations.NullMarked;
