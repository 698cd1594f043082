package dev.highlander.workloads.cron.rules;

import org.jspecify.annotations.Nullable;

/** One decision about a cron job. A rule may assume that all rules before it had nothing to do. */
@FunctionalInterface
interface Rule {
    /** The write that this rule asks for; null if there is none. */
    @Nullable
    CronAction next(CronState state);

    /** The action of the first rule that has one. */
    static @Nullable CronAction first(CronState state, Rule... rules) {
        for (Rule rule : rules) {
            CronAction action = rule.next(state);
            if (action != null) {
                return action;
            }
        }
        return null;
    }
}
