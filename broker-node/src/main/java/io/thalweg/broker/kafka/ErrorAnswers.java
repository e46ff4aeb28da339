package io.thalweg.broker.kafka;

import java.util.Collections;
import thalweg.shaded.kafka.common.message.ApiVersionsResponseData;
import thalweg.shaded.kafka.common.message.CreateAclsRequestData;
import thalweg.shaded.kafka.common.message.CreateAclsResponseData;
import thalweg.shaded.kafka.common.message.DeleteAclsRequestData;
import thalweg.shaded.kafka.common.message.DeleteAclsResponseData;
import thalweg.shaded.kafka.common.message.DescribeAclsRequestData;
import thalweg.shaded.kafka.common.message.DescribeAclsResponseData;
import thalweg.shaded.kafka.common.message.DescribeUserScramCredentialsRequestData;
import thalweg.shaded.kafka.common.message.DescribeUserScramCredentialsResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.ApiMessage;
import thalweg.shaded.kafka.common.protocol.Errors;
import thalweg.shaded.kafka.common.protocol.MessageUtil;
import thalweg.shaded.kafka.common.requests.AbstractRequest;

/** Answers every part of a request with one error. Pure. */
final class ErrorAnswers {

    private ErrorAnswers() {}

    static ApiMessage of(ApiMessage request, short version, Throwable problem) {
        short code = KafkaErrors.of(problem).code();
        String message = KafkaErrors.message(problem);
        if (request instanceof DescribeUserScramCredentialsRequestData) {
            // The library fails on the request for all users.
            return new DescribeUserScramCredentialsResponseData()
                    .setErrorCode(code)
                    .setErrorMessage(message);
        }
        // The library fails on an ACL request that contains an unknown type or operation.
        if (request instanceof DescribeAclsRequestData) {
            return new DescribeAclsResponseData().setErrorCode(code).setErrorMessage(message);
        }
        if (request instanceof CreateAclsRequestData acls) {
            var result = new CreateAclsResponseData.AclCreationResult()
                    .setErrorCode(code)
                    .setErrorMessage(message);
            return new CreateAclsResponseData()
                    .setResults(Collections.nCopies(acls.creations().size(), result));
        }
        if (request instanceof DeleteAclsRequestData acls) {
            var result = new DeleteAclsResponseData.DeleteAclsFilterResult()
                    .setErrorCode(code)
                    .setErrorMessage(message);
            return new DeleteAclsResponseData()
                    .setFilterResults(Collections.nCopies(acls.filters().size(), result));
        }
        // The library knows the shape of each API's errors, but only for requests that it has parsed itself.
        AbstractRequest parsed = AbstractRequest.parseRequest(
                        ApiKeys.forId(request.apiKey()), version, MessageUtil.toByteBufferAccessor(request, version))
                .request;
        return parsed.getErrorResponse(KafkaErrors.of(problem).exception(message))
                .data();
    }

    /** For ApiVersions of a version that is not served: the answer of version 0, which every client reads. */
    static ApiMessage unsupportedVersion(ApiTable.Api apiVersions) {
        ApiVersionsResponseData answer = new ApiVersionsResponseData().setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        answer.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion()
                        .setApiKey(apiVersions.key().id)
                        .setMinVersion(apiVersions.lowestVersion())
                        .setMaxVersion(apiVersions.highestVersion()));
        return answer;
    }
}
