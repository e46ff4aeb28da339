package io.thalweg.cli.apply;

import io.thalweg.cli.terminal.RuleView;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One row of a plan. */
sealed interface Change {
    Step step();

    /** The name of the topic or user. */
    String name();

    String detail();

    /** Whether the change can give a user access to the topic. */
    default boolean mayExpose(String topic) {
        return step().grants();
    }

    /** A change that takes one request. */
    record Request(Step step, String name, String detail, Function<ThalwegClient, CompletableFuture<?>> send)
            implements Change {}

    /** An ACL to add or remove. One request changes many. */
    record Acl(Step step, AclEntry rule) implements Change {
        @Override
        public boolean mayExpose(String topic) {
            Resource resource = rule.resource();
            boolean matches = resource.pattern() == PatternType.PREFIXED
                    ? topic.startsWith(resource.name())
                    : resource.name().equals(Resource.ANY) || resource.name().equals(topic);
            return step.grants() && resource.type() == ResourceType.TOPIC && matches;
        }

        @Override
        public String name() {
            return RuleView.grantee(rule);
        }

        @Override
        public String detail() {
            return RuleView.withoutUser(rule) + (step == Step.REMOVE_DENY_ACL ? "; may widen access" : "");
        }
    }
}
