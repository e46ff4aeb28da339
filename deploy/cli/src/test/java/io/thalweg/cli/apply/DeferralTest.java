package io.thalweg.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DeferralTest {
    private final Deferral deferral = new Deferral();

    @Test
    void shouldApplyAllAccessChangesAfterATopicHadToWait() {
        assertThat(run(ErrorReason.TIMED_OUT, EnumSet.complementOf(EnumSet.of(Step.DELETE_TOPIC))))
                .containsSubsequence(Step.ADD_ALLOW_ACL, Step.REMOVE_ALLOW_ACL, Step.CREATE_USER)
                .doesNotContain(Step.CREATE_QUEUE);
        assertThatThrownBy(deferral::check).isInstanceOf(CommandFailure.class);
    }

    @Test
    void shouldGrantNothingWhileATopicIsStillToBeDeleted() {
        assertThat(run(ErrorReason.NOT_ENOUGH_BROKERS, EnumSet.range(Step.CREATE_TOPIC, Step.SET_OWN_PASSWORD)))
                .containsExactly(
                        Step.REVOKE_SUPER_USER, Step.REMOVE_ALLOW_ACL, Step.DELETE_QUOTA, Step.SET_OWN_PASSWORD);
    }

    @Test
    void shouldStopAtAFailureThatIsNoOutage() {
        assertThatThrownBy(() -> run(ErrorReason.FORBIDDEN, EnumSet.allOf(Step.class)))
                .isInstanceOf(ThalwegException.class);
    }

    @Test
    void shouldAddTheAclsThatCannotExposeSuchATopic() {
        List<Change> acls = Stream.of(
                        Resource.topic("o"),
                        Resource.group("old"),
                        Resource.topic("old"),
                        Resource.topic("*"),
                        Resource.topicPrefix("o"))
                .<Change>map(resource ->
                        new Change.Acl(Step.ADD_ALLOW_ACL, AccessRule.allow("ann", Operation.READ, resource)))
                .toList();
        List<Change> added = new ArrayList<>();

        deferral.onDeletionPending("old");
        deferral.run(Step.ADD_ALLOW_ACL, acls, added::addAll);

        assertThat(added).isEqualTo(acls.subList(0, 2));
    }

    private static Change request(Step step) {
        return new Change.Request(step, "name", "", client -> CompletableFuture.allOf());
    }

    private List<Step> run(ErrorReason ofCreation, Set<Step> steps) {
        List<Step> done = new ArrayList<>();
        steps.forEach(step -> deferral.run(step, List.of(request(step)), changes -> {
            if (step == Step.CREATE_TOPIC) {
                throw ThalwegException.of(ofCreation, "failed");
            }
            changes.forEach(change -> done.add(step));
        }));
        return done;
    }
}
