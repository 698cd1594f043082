/** Tests of Raft groups whose nodes run in one process, with test certificates and a test clock. */
@NullMarked
package dev.highlander.ownership.raft;

import org.jspecify.annotations.NullMarked;
