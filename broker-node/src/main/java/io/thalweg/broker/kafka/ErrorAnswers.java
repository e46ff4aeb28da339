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
import thalweg.shaded.kafka.common.message.ListOffsetsRequestData;
import thalweg.shaded.kafka.common.message.ListOffsetsResponseData;
import thalweg.shaded.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import thalweg.shaded.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersRequestData;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersResponseData;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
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
        // The library takes quadratic time for these two if the hash codes of their topics are equal.
        if (request instanceof ListOffsetsRequestData offsets) {
            return listOffsets(offsets, code);
        }
        if (request instanceof WriteTxnMarkersRequestData markers) {
            return writeMarkers(markers, code);
        }
        // The library knows the shape of each API's errors, but only for requests that it has parsed itself.
        AbstractRequest parsed = AbstractRequest.parseRequest(
                        ApiKeys.forId(request.apiKey()), version, MessageUtil.toByteBufferAccessor(request, version))
                .request;
        return parsed.getErrorResponse(KafkaErrors.of(problem).exception(message))
                .data();
    }

    private static ApiMessage listOffsets(ListOffsetsRequestData request, short code) {
        var response = new ListOffsetsResponseData();
        for (var topic : request.topics()) {
            var result = new ListOffsetsTopicResponse().setName(topic.name());
            topic.partitions()
                    .forEach(partition -> result.partitions()
                            .add(new ListOffsetsPartitionResponse()
                                    .setPartitionIndex(partition.partitionIndex())
                                    .setErrorCode(code)));
            response.topics().add(result);
        }
        return response;
    }

    private static ApiMessage writeMarkers(WriteTxnMarkersRequestData request, short code) {
        var response = new WriteTxnMarkersResponseData();
        for (var marker : request.markers()) {
            var results = new WritableTxnMarkerResult().setProducerId(marker.producerId());
            for (var topic : marker.topics()) {
                var result = new WritableTxnMarkerTopicResult().setName(topic.name());
                topic.partitionIndexes()
                        .forEach(index -> result.partitions()
                                .add(new WritableTxnMarkerPartitionResult()
                                        .setPartitionIndex(index)
                                        .setErrorCode(code)));
                results.topics().add(result);
            }
            response.markers().add(results);
        }
        return response;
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
