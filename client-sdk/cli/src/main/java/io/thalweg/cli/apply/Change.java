package io.thalweg.cli.apply;

import io.thalweg.cli.acl.RuleView;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.rule.AccessRule;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One row of a plan. */
sealed interface Change {
    Step step();

    /** The name of the topic or user. */
    String name();

    String detail();

    /** A change that takes one request. */
    record Request(Step step, String name, String detail, Function<ThalwegClient, CompletableFuture<?>> send)
            implements Change {}

    /** An ACL to add or remove. One request changes many. */
    record Acl(Step step, AccessRule rule) implements Change {
        @Override
        public String name() {
            return rule.user();
        }

        @Override
        public String detail() {
            return RuleView.withoutUser(rule) + (step == Step.REMOVE_DENY_ACL ? "; may widen access" : "");
        }
    }
}
