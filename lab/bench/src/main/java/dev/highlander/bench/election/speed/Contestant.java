package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.ContenderProgram;

/**
 * A leader election library whose failover is measured.
 *
 * @param name its name and version
 * @param ours whether it is Highlander, which uses fencing and has performance targets
 * @param program the program of its contenders
 */
record Contestant(String name, boolean ours, ContenderProgram program) {
    static final Contestant OURS = new Contestant("highlander", true, ContenderProgram.ours());
}
