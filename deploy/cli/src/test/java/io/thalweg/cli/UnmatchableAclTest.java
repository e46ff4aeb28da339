package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.thalweg.broker.rpc.access.RuleValidator;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import io.thalweg.proto.v1.AccessRule;
import io.thalweg.proto.v1.ChangeRulesRequest;
import io.thalweg.proto.v1.Operation;
import io.thalweg.proto.v1.Permission;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client and the broker must agree: a restore skips what the client rejects, and fails on what the broker does. */
final class UnmatchableAclTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TOPIC            | LITERAL  | *             |   1 | true
            TOPIC            | LITERAL  | a.B_c-9       |   1 | true
            TOPIC            | LITERAL  | __coordinator |   1 | true
            TOPIC            | LITERAL  | t             | 249 | true
            TOPIC            | LITERAL  | t             | 250 | false
            TOPIC            | PREFIXED | t             | 250 | false
            TOPIC            | LITERAL  | a,b           |   1 | false
            TOPIC            | PREFIXED | a,b           |   1 | false
            TOPIC            | LITERAL  | a b           |   1 | false
            TOPIC            | LITERAL  | a.*           |   1 | false
            TOPIC            | LITERAL  | ä             |   1 | false
            TOPIC            | LITERAL  | .             |   1 | false
            TOPIC            | LITERAL  | .             |   2 | false
            TOPIC            | LITERAL  | .             |   3 | true
            TOPIC            | PREFIXED | .             |   2 | true
            GROUP            | LITERAL  | a, b*         |   1 | true
            GROUP            | LITERAL  | g             | 249 | true
            GROUP            | LITERAL  | g             | 250 | false
            GROUP            | PREFIXED | ä             | 125 | false
            TRANSACTIONAL_ID | LITERAL  | ä             | 255 | true
            CLUSTER          | LITERAL  | *             |   1 | true
            """)
    void shouldAcceptExactlyThePatternsThatCanMatchAValidName(
            String type, String pattern, String text, int times, boolean matchable) {
        var resource = new Resource(ResourceType.valueOf(type), PatternType.valueOf(pattern), text.repeat(times));
        var request = ChangeRulesRequest.newBuilder()
                .addRules(AccessRule.newBuilder()
                        .setUser("bob")
                        .setResourceType(io.thalweg.proto.v1.ResourceType.valueOf("RESOURCE_TYPE_" + type))
                        .setPatternType(io.thalweg.proto.v1.PatternType.valueOf("PATTERN_TYPE_" + pattern))
                        .setResourceName(resource.name())
                        .setOperation(Operation.OPERATION_ALL)
                        .setPermission(Permission.PERMISSION_DENY))
                .build();

        assertThat(resource.whyUnmatchable().isEmpty()).as("client").isEqualTo(matchable);
        assertThat(catchThrowable(() -> RuleValidator.readNew(request)) == null)
                .as("broker")
                .isEqualTo(matchable);
    }
}
