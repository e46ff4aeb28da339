package io.thalweg.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import thalweg.shaded.kafka.common.message.CreateAclsRequestData;
import thalweg.shaded.kafka.common.message.DeleteAclsRequestData;
import thalweg.shaded.kafka.common.message.DescribeAclsRequestData;
import thalweg.shaded.kafka.common.protocol.ApiMessage;
import thalweg.shaded.kafka.common.protocol.Errors;

final class ErrorAnswersTest {
    /** The default of each code is 0, which means unknown. */
    static Stream<ApiMessage> aclRequestsWithUnknownCodes() {
        return Stream.of(
                new DescribeAclsRequestData(),
                new CreateAclsRequestData().setCreations(List.of(new CreateAclsRequestData.AclCreation())),
                new DeleteAclsRequestData().setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter())));
    }

    @ParameterizedTest
    @MethodSource("aclRequestsWithUnknownCodes")
    void shouldReportAnErrorForARequestThatTheLibraryRejects(ApiMessage request) {
        ApiMessage response = ErrorAnswers.of(request, (short) 3, Errors.INVALID_REQUEST.exception("the cause"));

        assertThat(response.apiKey()).isEqualTo(request.apiKey());
        assertThat(response.toString()).contains("errorCode=42, errorMessage='the cause'");
    }
}
